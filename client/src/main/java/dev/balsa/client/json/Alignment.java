package dev.balsa.client.json;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Pairs stored elements with those that a mapper writes for them, because a set has an order of its
 * own. An element is recognized by the fields that have the same values in both lists. A wrong pair
 * cannot be stored, because the result of a merge has to read back.
 */
final class Alignment {

  /** A scalar in an element, as the hashes of its path and its value. */
  private record Leaf(int path, int value) {}

  private Alignment() {}

  /** Returns the index of the known element for each stored one; nothing if none is known. */
  static int[] of(List<Json> stored, List<Json> known) {
    List<List<Leaf>> from = stored.stream().map(it -> leaves(it, 0, new ArrayList<>())).toList();
    List<List<Leaf>> to = known.stream().map(it -> leaves(it, 0, new ArrayList<>())).toList();
    Map<Leaf, Integer> sides = new HashMap<>(8 * known.size());
    from.forEach(all -> all.forEach(it -> sides.put(it, 1)));
    to.forEach(all -> all.forEach(it -> sides.merge(it, 2, (one, other) -> one | other)));
    Set<Integer> differing = new HashSet<>();
    sides.forEach((leaf, side) -> differing.add(side == 3 ? 0 : leaf.path));
    differing.remove(0); // an element that is a scalar has nothing else to be recognized by
    Map<Long, Deque<Integer>> places = new HashMap<>();
    for (int i = 0; i < to.size(); i++) {
      places.computeIfAbsent(hash(to.get(i), differing), _ -> new ArrayDeque<>(1)).add(i);
    }
    int[] aligned = new int[known.isEmpty() ? 0 : stored.size()];
    boolean[] taken = new boolean[known.size()];
    for (int i = 0; i < aligned.length; i++) {
      Deque<Integer> alike = places.get(hash(from.get(i), differing));
      // The last one stays, because a set takes several stored elements for one.
      aligned[i] = alike == null ? -1 : alike.size() > 1 ? alike.remove() : alike.element();
      if (alike != null) {
        taken[aligned[i]] = true;
      }
    }
    var free = IntStream.range(0, taken.length).filter(i -> !taken[i]).iterator();
    return IntStream.of(aligned)
        .map(i -> i >= 0 ? i : free.hasNext() ? free.nextInt() : 0)
        .toArray();
  }

  private static List<Leaf> leaves(Json value, int path, List<Leaf> leaves) {
    for (Json each : value.children) {
      leaves(each, 31 * path + (value.isObject() ? each.name().hashCode() : 1), leaves);
    }
    if (!value.isContainer() && !value.isNull()) {
      leaves.add(new Leaf(path, value.string().hashCode()));
    }
    return leaves;
  }

  private static long hash(List<Leaf> leaves, Set<Integer> differing) {
    long sum = 0;
    for (Leaf each : leaves) {
      long bits = (((long) each.path << 32) ^ each.value) * 0x9e3779b97f4a7c15L;
      sum += differing.contains(each.path) ? 0 : bits * (bits >>> 29);
    }
    return sum;
  }
}
