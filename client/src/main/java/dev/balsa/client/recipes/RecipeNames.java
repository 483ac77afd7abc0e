package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds jobs and groups by their keys. There is no registry, because older releases would not
 * register, and a user may be allowed to write nothing but a recipe's own prefix.
 */
final class RecipeNames {

  private static final int PAGE_KEYS = 5_000;

  private RecipeNames() {}

  /** Returns what precedes the infix in the keys with a prefix. */
  static SortedSet<String> find(BalsaClient client, String prefix, String infix) {
    SortedSet<String> names = new TreeSet<>();
    for (KeyValue each : client.kv().scan(Get.prefix(prefix).keysOnly(), PAGE_KEYS).await()) {
      String key = each.keyText();
      int end = key.lastIndexOf(infix);
      if (end > 0) {
        names.add(key.substring(0, end));
      }
    }
    return names;
  }
}
