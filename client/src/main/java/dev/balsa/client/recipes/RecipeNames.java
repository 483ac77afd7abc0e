package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds jobs, groups and queues by their keys. There is no registry, because older releases would
 * not register, and a user may be allowed to write nothing but a recipe's own prefix.
 */
final class RecipeNames {

  private static final int PAGE_KEYS = 5_000;

  private RecipeNames() {}

  /** Returns what precedes the infix in the keys with a prefix. */
  static SortedSet<String> find(BalsaClient client, String prefix, String infix) {
    SortedSet<String> names = new TreeSet<>();
    KeyRange all = KeyRange.prefix(prefix);
    for (KeyRange rest = all; rest != null; ) {
      Bytes next = null;
      for (KeyValue each : client.kv().scan(Get.range(rest).keysOnly(), PAGE_KEYS).await()) {
        String key = each.keyText();
        int end = key.lastIndexOf(infix);
        if (end > 0) {
          names.add(key.substring(0, end));
        }
        int queue = key.lastIndexOf(TaskKeys.INFIX);
        if (queue > 0 && each.key().toByteString().isValidUtf8()) { // it may have millions of keys
          next = Bytes.of(key.substring(0, queue) + TaskKeys.INFIX).afterPrefix();
          break;
        }
      }
      rest = next != null && all.contains(next) ? new KeyRange(next, all.end()) : null;
    }
    return names;
  }
}
