package dev.balsa.client.json;

import static java.util.Comparator.comparingInt;
import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;

/**
 * Pairs stored elements with those that a mapper writes for them, because a set has an order of its
 * own. An element is recognized by the fields that have the same values in both lists. A wrong pair
 * cannot be stored, because the result of a merge has to read back.
 */
final class Alignment {

  /** A scalar in an element, as the hashes of its path and its value. */
  private record Leaf(int path, int value) {}

  private record Element(int index, List<Leaf> leaves) {}

  /** The search takes quadratic time. */
  private static final int MAX_SEARCH = 32;

  private Alignment() {}

  /** Returns the index of the known element for each stored one; nothing if none is known. */
  static int[] of(List<Json> stored, List<Json> known) {
    int[] aligned = new int[known.isEmpty() ? 0 : stored.size()];
    pair(elements(stored), elements(known), aligned);
    return aligned;
  }

  private static List<Element> elements(List<Json> all) {
    return IntStream.range(0, all.size())
        .mapToObj(i -> new Element(i, leaves(all.get(i), 0, new ArrayList<>())))
        .toList();
  }

  /** Splits both sides into groups that are alike. More fields may be usable within a group. */
  private static void pair(List<Element> from, List<Element> to, int[] aligned) {
    if (from.isEmpty() || to.size() < 2) {
      from.forEach(each -> to.forEach(it -> aligned[each.index] = it.index));
      return;
    }
    Set<Integer> differing = differing(from, to);
    if (!split(from, to, differing, aligned)) {
      // The class may write a default for a field that only some of the stored elements have.
      Set<Integer> inAll = pathsOf(from.getFirst());
      from.forEach(it -> inAll.retainAll(pathsOf(it)));
      to.forEach(it -> pathsOf(it).stream().filter(not(inAll::contains)).forEach(differing::add));
      if (!split(from, to, differing, aligned)) {
        pairBySharedValues(from, to, aligned);
      }
    }
  }

  private static Set<Integer> pathsOf(Element element) {
    return element.leaves.stream().map(Leaf::path).collect(toCollection(HashSet::new));
  }

  /** Returns false if the other fields tell no group from the rest. */
  private static boolean split(
      List<Element> from, List<Element> to, Set<Integer> differing, int[] aligned) {
    var sources = from.stream().collect(groupingBy(it -> hash(it.leaves, differing)));
    var targets = to.stream().collect(groupingBy(it -> hash(it.leaves, differing)));
    // A set takes several stored elements for one. With too few, another group has the rest.
    List<Long> whole =
        targets.keySet().stream()
            .filter(it -> sources.getOrDefault(it, List.of()).size() >= targets.get(it).size())
            .toList();
    if (whole.isEmpty() || sources.size() + targets.size() == 2) {
      return false;
    }
    whole.forEach(it -> pair(sources.remove(it), targets.remove(it), aligned));
    pair(inOrder(sources), inOrder(targets), aligned);
    return true;
  }

  /** Keeps the order, unless two elements share more values with each other's partners. */
  private static void pairBySharedValues(List<Element> from, List<Element> to, int[] aligned) {
    int[] partners = IntStream.range(0, from.size()).map(i -> Math.min(i, to.size() - 1)).toArray();
    List<Set<Leaf>> known = to.stream().map(it -> Set.copyOf(it.leaves)).toList();
    ToLongBiFunction<Integer, Integer> shared =
        (i, j) -> from.get(i).leaves.stream().filter(known.get(partners[j])::contains).count();
    for (boolean improves = partners.length <= MAX_SEARCH; improves; ) {
      improves = false;
      for (int pair = 0; pair < partners.length * partners.length; pair++) {
        int i = pair / partners.length;
        int j = pair % partners.length;
        if (shared.applyAsLong(i, j) + shared.applyAsLong(j, i)
            > shared.applyAsLong(i, i) + shared.applyAsLong(j, j)) {
          int partner = partners[i];
          partners[i] = partners[j];
          partners[j] = partner;
          improves = true;
        }
      }
    }
    IntStream.range(0, from.size())
        .forEach(i -> aligned[from.get(i).index] = to.get(partners[i]).index);
  }

  /** Returns the paths at which one side has a value that the other lacks. */
  private static Set<Integer> differing(List<Element> from, List<Element> to) {
    Map<Leaf, Integer> sides = new HashMap<>(8 * to.size());
    from.forEach(each -> each.leaves.forEach(it -> sides.put(it, 1)));
    to.forEach(each -> each.leaves.forEach(it -> sides.merge(it, 2, (one, other) -> one | other)));
    Set<Integer> differing = new HashSet<>();
    sides.forEach((leaf, side) -> differing.add(side == 3 ? 0 : leaf.path));
    differing.remove(0); // an element that is a scalar has nothing else to be recognized by
    return differing;
  }

  private static List<Element> inOrder(Map<Long, List<Element>> groups) {
    return groups.values().stream()
        .flatMap(List::stream)
        .sorted(comparingInt(Element::index))
        .toList();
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
