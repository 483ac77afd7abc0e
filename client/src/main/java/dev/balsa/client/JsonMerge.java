package dev.balsa.client;

import dev.balsa.api.UnusableValueException;
import dev.balsa.client.ValueCodec.Converter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A three-way merge that carries the fields which a class does not know through an update.
 *
 * <p>Its inputs are the <i>stored</i> JSON, what the class writes for that value <i>before</i> the
 * update, and what it writes <i>after</i> it. The difference between the last two is the update,
 * and everything else stays as it is stored. So a field that the update has cleared stays away,
 * although a library that omits nulls makes it look like an unknown one.
 */
final class JsonMerge {

  /** A stored field that the class has not written, in an object that the update has changed. */
  private record Kept(Map<Object, Object> owner, Object name, Object value) {}

  private static final int NONE = -1;

  /** Stands for the stored form of a removed value that cannot be recognized in another place. */
  private static final Object ANONYMOUS = new Object();

  private final Converter<String, String> rewrite;
  private final List<Kept> kept = new ArrayList<>();

  /** The stored forms of removed values that have unknown fields, by what the class wrote. */
  private final Map<Object, Object> removed = new LinkedHashMap<>();

  /** Whether a new value may or may not be one of the removed ones. */
  private boolean unclearMove;

  private JsonMerge(Converter<String, String> rewrite) {
    this.rewrite = rewrite;
  }

  /**
   * Returns the text to store.
   *
   * @param rewrite reads text into the class, and writes it again
   */
  static String merge(String stored, String after, Converter<String, String> rewrite)
      throws Exception {
    String before = rewrite.convert(stored);
    if (before.equals(after)) {
      return stored;
    } else if (before.equals(stored)) {
      return after;
    }
    JsonMerge merge = new JsonMerge(rewrite);
    Object merged =
        merge.record(JsonTree.parse(stored), JsonTree.parse(before), JsonTree.parse(after));
    merge.dropAliases(merged, after);
    return JsonTree.format(merged);
  }

  /**
   * Makes the result read back as the updated value. A class may read a field that it never writes,
   * such as the former name of a renamed one, and that field would undo the update.
   */
  private void dropAliases(Object merged, String after) throws Exception {
    Object expected = readBack(after);
    // If two reads differ, the class writes something like the time, and comparing tells nothing.
    if (readsAs(merged, expected) || !readBack(after).equals(expected)) {
      return;
    }
    kept.forEach(each -> each.owner().remove(each.name()));
    boolean sound = readsAs(merged, expected);
    for (Kept each : kept) {
      each.owner().put(each.name(), each.value());
      if (!readsAs(merged, expected)) {
        each.owner().remove(each.name());
      }
    }
    if (!sound || !readBack(after).equals(expected)) {
      throw new UnusableValueException("with the stored fields, it would not read back the same");
    }
  }

  private boolean readsAs(Object tree, Object expected) {
    try {
      return readBack(JsonTree.format(tree)).equals(expected);
    } catch (Exception refused) {
      return false; // some libraries refuse a field under two of its names
    }
  }

  /** Ignores the order of lists, because that of a set can differ with each read. */
  private Object readBack(String text) throws Exception {
    return JsonTree.unordered(JsonTree.parse(rewrite.convert(text)));
  }

  private Object record(Object stored, Object before, Object after) {
    Object merged = value(stored, before, after);
    if (removed.isEmpty()) {
      return merged;
    }
    kept.clear();
    unclearMove = false;
    merged = value(stored, before, after); // a value may have moved to an earlier place
    if (unclearMove) {
      throw unclear();
    }
    return merged;
  }

  private void noteRemoval(Object before, Object stored) {
    if (!isEmpty(before)) {
      removed.merge(before, stored, (one, twin) -> one.equals(twin) ? one : ANONYMOUS);
    }
  }

  private Object value(Object stored, Object before, Object after) {
    if (before.equals(after)) {
      return stored;
    } else if (removed.containsKey(after)) {
      return added(after);
    } else if (stored instanceof Map<?, ?> s
        && before instanceof Map<?, ?> b
        && after instanceof Map<?, ?> a) {
      return object(s, b, a);
    } else if (stored instanceof List<?> s
        && before instanceof List<?> b
        && after instanceof List<?> a
        && (!removed.isEmpty() || hasSomethingToKeep(s, b))) {
      return list(s, b, a);
    }
    return added(after);
  }

  private static boolean hasSomethingToKeep(List<?> stored, List<?> before) {
    return JsonTree.hasMoreFields(stored, before)
        || JsonTree.shared(stored, before) < JsonTree.shared(stored, stored);
  }

  /** Returns a new value, with the unknown fields of what has moved into it. */
  private Object added(Object value) {
    if (removed.isEmpty() || removed.containsKey(value)) {
      unclearMove |= ANONYMOUS.equals(removed.get(value));
      return removed.getOrDefault(value, value);
    } else if (value instanceof Map<?, ?> fields) {
      unclearMove |= removed.keySet().stream().anyMatch(it -> JsonTree.shared(it, fields) > 0);
      return object(Map.of(), Map.of(), fields);
    }
    return value instanceof List<?> elements ? elements.stream().map(this::added).toList() : value;
  }

  private Object object(Map<?, ?> stored, Map<?, ?> before, Map<?, ?> after) {
    before.forEach(
        (name, value) -> {
          if (isEmpty(after.get(name)) && JsonTree.hasMoreFields(stored.get(name), value)) {
            // Its name was its identity: an equal value under another name may be a different one.
            noteRemoval(value, ANONYMOUS);
          }
        });
    Map<Object, Object> merged = new LinkedHashMap<>();
    // The last name of a field wins. A former one goes first if it can hold a list, because
    // dropAliases does not see that it undoes a change of order.
    stored.forEach(
        (name, value) -> {
          if (!before.containsKey(name) && (value instanceof List || value instanceof Map)) {
            merged.put(name, value);
          }
        });
    after.forEach(
        (name, value) -> {
          if (before.containsKey(name) && stored.containsKey(name)) {
            merged.put(name, value(stored.get(name), before.get(name), value));
          } else {
            merged.put(name, added(value));
          }
        });
    stored.forEach(
        (name, value) -> {
          if (!before.containsKey(name) && !after.containsKey(name)) {
            merged.put(name, value);
            kept.add(new Kept(merged, name, value));
          }
        });
    return merged;
  }

  private static boolean isEmpty(Object field) {
    return field == null || field.equals(JsonTree.NULL);
  }

  private Object list(List<?> stored, List<?> before, List<?> after) {
    Pairs read = new Pairs(stored, before, true); // a set has an order of its own
    Pairs updated = new Pairs(before, after, false);
    boolean unclear =
        read.unpaired.stream().anyMatch(i -> JsonTree.hasMoreFields(stored.get(i), JsonTree.NULL));
    List<Object> merged = new ArrayList<>(after);
    updated.added.forEach(j -> merged.set(j, added(after.get(j))));
    for (int i = 0; i < before.size(); i++) {
      Object source = read.source[i] == NONE ? before.get(i) : stored.get(read.source[i]);
      int target = updated.target[i];
      if (target != NONE) {
        merged.set(target, value(source, before.get(i), after.get(target)));
      } else if (JsonTree.hasMoreFields(source, before.get(i))) {
        // It was removed, unless a new element is a changed copy, or its twin was removed instead.
        noteRemoval(before.get(i), source);
        unclear |= !updated.added.isEmpty() || after.contains(before.get(i));
      }
    }
    if (unclear) {
      throw unclear();
    }
    return merged;
  }

  private static UnusableValueException unclear() {
    return new UnusableValueException(
        "elements or entries have fields that the class does not know, and it is unclear which"
            + " has become which. Change, remove and add them in separate updates, or call put to"
            + " drop those fields");
  }

  /** Which element of one list has become which of another. Elements have no identity in JSON. */
  private static final class Pairs {
    private final List<?> from;
    private final List<?> to;

    // By the index in one list, the index in the other.
    final int[] target;
    final int[] source;

    // The indexes without a partner, in the first list and in the second.
    final Set<Integer> unpaired = new LinkedHashSet<>();
    final Set<Integer> added = new LinkedHashSet<>();

    /**
     * Pairs equal elements, and then similar ones: in the same place only, unless they may move.
     */
    Pairs(List<?> from, List<?> to, boolean mayMove) {
      this.from = from;
      this.to = to;
      target = new int[from.size()];
      source = new int[to.size()];
      Arrays.fill(target, NONE);
      Arrays.fill(source, NONE);
      Map<Object, Queue<Integer>> places = new HashMap<>();
      for (int j = 0; j < to.size(); j++) {
        Object element = to.get(j);
        if (j < from.size()
            && (mayMove ? covers(from.get(j), element) : element.equals(from.get(j)))) {
          pair(j, j);
        } else {
          added.add(j);
          places.computeIfAbsent(element, any -> new ArrayDeque<>()).add(j);
        }
      }
      for (int i = 0; i < from.size(); i++) {
        Queue<Integer> equal = places.get(from.get(i));
        if (target[i] == NONE && equal != null && !equal.isEmpty()) {
          pair(i, equal.remove());
        } else if (target[i] == NONE) {
          unpaired.add(i);
        }
      }
      if (mayMove && !unpaired.isEmpty()) {
        pairByCommonFields();
      }
      for (int i : List.copyOf(unpaired)) {
        int j = mayMove ? mostSimilar(i) : i;
        if (added.contains(j) && isBestPair(i, j, mayMove)) {
          pair(i, j);
        }
      }
    }

    /** Spares a large set the search for similar elements, which takes quadratic time. */
    private void pairByCommonFields() {
      Set<Object> common = JsonTree.names(from).collect(Collectors.toCollection(HashSet::new));
      common.retainAll(JsonTree.names(to).collect(Collectors.toSet()));
      Map<Object, Integer> unique = new HashMap<>();
      added.forEach(j -> unique.merge(JsonTree.only(common, to.get(j)), j, (one, twin) -> NONE));
      for (int i : List.copyOf(unpaired)) {
        int j = unique.getOrDefault(JsonTree.only(common, from.get(i)), NONE);
        if (added.contains(j) && shared(i, j) > 0) {
          pair(i, j);
        }
      }
    }

    private static boolean covers(Object whole, Object part) {
      int values = JsonTree.shared(part, part);
      return values > 0 && JsonTree.shared(part, whole) == values;
    }

    private int mostSimilar(int i) {
      int best = added.contains(i) ? i : NONE;
      for (int j : added) {
        best = best == NONE || shared(i, j) > shared(i, best) ? j : best;
      }
      return best;
    }

    private boolean isBestPair(int i, int j, boolean mayMove) {
      // The place breaks a tie, if nothing suggests that elements have shifted.
      boolean inPlace = i == j && from.size() == to.size();
      int score = shared(i, j);
      int beaten = inPlace ? score : score - 1;
      return (score > 0 || (inPlace && mayMove))
          && unpaired.stream().allMatch(other -> other == i || shared(other, j) <= beaten)
          && added.stream().allMatch(other -> other == j || shared(i, other) <= beaten);
    }

    private int shared(int i, int j) {
      return JsonTree.shared(from.get(i), to.get(j));
    }

    private void pair(int i, int j) {
      target[i] = j;
      source[j] = i;
      unpaired.remove(i);
      added.remove(j);
    }
  }
}
