package dev.balsa.client.env;

import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Gives each prefix of a client one owner. A map counts, reads and clears every key with its
 * prefix, so only a map of the same format may lie inside it. Thread-safe.
 */
public final class KeyClaims {

  /**
   * Names may be generated without end, as with a lock for each order. Later ones are checked, but
   * not remembered.
   */
  private static final int MAX_REMEMBERED = 10_000;

  /** Their keys have the same layout, so one name may serve both. */
  private static final Set<String> QUEUES = Set.of("lock", "election");

  /** Stands for the formats of a prefix that has several, as during a migration. */
  private static final Object MIXED = new Object();

  private final NavigableMap<String, Object> mapFormats = new TreeMap<>();
  private final Map<String, String> reserved = new TreeMap<>();
  private final BitSet mapLengths = new BitSet();
  private final NavigableMap<String, Recipe> recipes = new TreeMap<>();

  private record Recipe(String kind, String name) {}

  /** Returns the claims of a client. */
  public static KeyClaims of(EnvironmentHolder client) {
    return ClientEnvironment.shared(client, KeyClaims.class, KeyClaims::new);
  }

  /**
   * Refuses a prefix that ends in a letter or digit, because longer names begin with it, too.
   *
   * @param owner such as "map"
   * @param remedy how to keep the keys that are stored already
   * @throws IllegalArgumentException if it has no separator
   */
  public static void requireSeparator(String owner, String prefix, String remedy) {
    if (!prefix.isEmpty() && Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()))) {
      throw new IllegalArgumentException(
          ("the %1$s \"%2$s\" would also have keys such as \"%2$ss/1\": end its prefix with a"
                  + " separator, as in \"%2$s/\", or %3$s")
              .formatted(owner, prefix, remedy));
    }
  }

  /**
   * Notes a map. Several with the same prefix are views of the same records, in any format.
   *
   * @param format its class or codec
   * @throws IllegalArgumentException if it would contain the keys of a recipe, or if it and a map
   *     of another format would lie one inside the other
   */
  public synchronized void addMap(String prefix, Object format) {
    Map.Entry<String, Recipe> next = recipes.ceilingEntry(prefix);
    if (next != null && next.getKey().startsWith(prefix)) {
      throw overlap(next.getValue(), prefix);
    }
    Object known = mapFormats.get(prefix);
    if (format.equals(known)) {
      return;
    } else if (reserved.containsKey(prefix)) {
      throw taken(prefix, reserved.get(prefix));
    }
    String outer = mapAround(prefix, prefix.length() - 1);
    if (outer != null && !format.equals(mapFormats.get(outer))) {
      throw nested(outer, prefix);
    }
    for (Map.Entry<String, Object> inner : mapFormats.tailMap(prefix, false).entrySet()) {
      if (!inner.getKey().startsWith(prefix)) {
        break;
      } else if (!format.equals(inner.getValue())) {
        throw nested(prefix, inner.getKey());
      }
    }
    if (known != null || mapFormats.size() < MAX_REMEMBERED) {
      mapLengths.set(prefix.length());
      mapFormats.put(prefix, known == null ? format : MIXED);
    }
  }

  /**
   * Like {@link #addMap}, but no map of another format may have the same prefix either.
   *
   * @param owner such as "the sessions"
   */
  public synchronized void reserve(String owner, String prefix, Object format) {
    if (!format.equals(mapFormats.getOrDefault(prefix, format))) {
      throw taken(prefix, owner);
    }
    addMap(prefix, format);
    reserved.put(prefix, owner);
  }

  private static IllegalArgumentException taken(String prefix, String owner) {
    return new IllegalArgumentException(
        "a map of another format would share the prefix \"%s\" with %s: give one of them another prefix"
            .formatted(prefix, owner));
  }

  /**
   * Notes a recipe.
   *
   * @param kind such as "lock"
   * @param prefix of all its keys
   * @throws IllegalArgumentException if they would lie inside a map, or among those of another kind
   */
  public synchronized void addRecipe(String kind, String name, String prefix) {
    String map = mapAround(prefix, prefix.length());
    if (map != null) {
      throw overlap(new Recipe(kind, name), map);
    }
    Recipe known = recipes.get(prefix);
    if (known == null && recipes.size() < MAX_REMEMBERED) {
      recipes.put(prefix, new Recipe(kind, name));
    } else if (known != null
        && !known.kind().equals(kind)
        && !(QUEUES.contains(kind) && QUEUES.contains(known.kind()))) {
      throw new IllegalArgumentException(
          ("the %1$s \"%2$s\" would share the prefix \"%3$s\" with the %4$s \"%5$s\": give it another"
                  + " name, such as \"%1$ss/%2$s\"")
              .formatted(kind, name, prefix, known.kind(), known.name()));
    }
  }

  /** Returns the longest map of at most this length that has a key; null if there is none. */
  private String mapAround(String key, int maxLength) {
    for (int length = mapLengths.previousSetBit(maxLength);
        length >= 0;
        length = mapLengths.previousSetBit(length - 1)) {
      String start = key.substring(0, length);
      if (mapFormats.containsKey(start)) {
        return start;
      }
    }
    return null;
  }

  private static IllegalArgumentException nested(String outer, String inner) {
    return new IllegalArgumentException(
        ("the map \"%2$s\" would lie inside the map \"%1$s\", which would read, rewrite and clear its"
                + " records as its own: give both the same class or codec object, or move one so that"
                + " neither prefix begins with the other")
            .formatted(outer, inner));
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
