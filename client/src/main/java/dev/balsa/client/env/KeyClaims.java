package dev.balsa.client.env;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps the keys of a client's locks, elections, counters, jobs and groups out of its maps, which
 * would count, read and clear them as records. Thread-safe.
 */
public final class KeyClaims {

  /**
   * Names may be generated without end, as with a lock for each order. Later ones are checked, but
   * not remembered.
   */
  private static final int MAX_REMEMBERED = 10_000;

  private final Set<String> maps = new HashSet<>();
  private final BitSet mapLengths = new BitSet();
  private final NavigableMap<String, Recipe> recipes = new TreeMap<>();

  private record Recipe(String kind, String name) {}

  /** Returns the claims of a client. */
  public static KeyClaims of(EnvironmentHolder client) {
    return ClientEnvironment.shared(client, KeyClaims.class, KeyClaims::new);
  }

  /**
   * Notes a map.
   *
   * @throws IllegalArgumentException if it would contain the keys of a recipe
   */
  public synchronized void addMap(String prefix) {
    Map.Entry<String, Recipe> next = recipes.ceilingEntry(prefix);
    if (next != null && next.getKey().startsWith(prefix)) {
      throw overlap(next.getValue(), prefix);
    }
    if (maps.size() < MAX_REMEMBERED) {
      mapLengths.set(prefix.length());
      maps.add(prefix);
    }
  }

  /**
   * Notes a recipe.
   *
   * @param kind such as "lock"
   * @param prefix of all its keys
   * @throws IllegalArgumentException if they would lie inside a map
   */
  public synchronized void addRecipe(String kind, String name, String prefix) {
    for (int length = mapLengths.previousSetBit(prefix.length());
        length >= 0;
        length = mapLengths.previousSetBit(length - 1)) {
      String start = prefix.substring(0, length);
      if (maps.contains(start)) {
        throw overlap(new Recipe(kind, name), start);
      }
    }
    if (recipes.size() < MAX_REMEMBERED) {
      recipes.putIfAbsent(prefix, new Recipe(kind, name));
    }
  }

  private static IllegalArgumentException overlap(Recipe recipe, String map) {
    String remedy =
        map.isEmpty()
            ? "give the map a prefix, or use a client with another namespace for the "
                + recipe.kind()
            : "give the %s a name outside the map, such as \"%ss/%s\""
                .formatted(recipe.kind(), recipe.kind(), recipe.name());
    return new IllegalArgumentException(
        "the keys of the %s \"%s\" would lie inside the map \"%s\", and count as its records: %s"
            .formatted(recipe.kind(), recipe.name(), map, remedy));
  }
}
