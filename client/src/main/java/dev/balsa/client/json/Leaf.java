package dev.balsa.client.json;

import dev.balsa.client.json.JsonTree.Elements;
import dev.balsa.client.json.JsonTree.Fields;
import dev.balsa.client.json.JsonTree.Literal;
import dev.balsa.client.json.JsonTree.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A scalar in a tree, with its {@link FieldPath}. Comparing leaves takes linear time, whatever the
 * order of lists.
 */
record Leaf(String path, JsonTree value) {

  /** Returns the leaves that are not null. */
  static List<Leaf> of(JsonTree tree) {
    List<Leaf> leaves = new ArrayList<>();
    collect(tree, FieldPath.ROOT, leaves);
    return leaves;
  }

  private static void collect(JsonTree tree, String path, List<Leaf> leaves) {
    switch (tree) {
      case Fields(var byName) ->
          byName.forEach((name, value) -> collect(value, FieldPath.field(path, name), leaves));
      case Elements(var all) -> all.forEach(it -> collect(it, FieldPath.element(path), leaves));
      case Literal _, Text _ -> {
        if (!JsonTree.isNull(tree)) {
          leaves.add(new Leaf(path, tree));
        }
      }
    }
  }

  /**
   * Whether a stored value has more than what the class writes for it. What it writes as one scalar
   * is known, even if an earlier format has stored an object.
   */
  static boolean hasUnknownFields(JsonTree stored, JsonTree known) {
    Set<String> paths = of(known).stream().map(Leaf::path).collect(Collectors.toSet());
    return of(stored).stream().anyMatch(it -> !FieldPath.isWithin(it.path, paths));
  }

  /**
   * Whether one of the changed elements has a value that only another of them had, and none that
   * only the one in its place had.
   */
  static boolean haveMoved(List<Integer> changed, Elements before, Elements after) {
    Map<Leaf, Integer> owners = new HashMap<>();
    for (int i : changed) {
      of(before.all().get(i)).forEach(it -> owners.merge(it, i, (one, _) -> one == i ? i : -1));
    }
    owners.values().removeIf(owner -> owner < 0);
    for (int i : changed) {
      List<Integer> origins =
          of(after.all().get(i)).stream().filter(owners::containsKey).map(owners::get).toList();
      if (!origins.isEmpty() && !origins.contains(i)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the paths at which two trees do not have the same values. */
  static Set<String> differingPaths(JsonTree one, JsonTree other) {
    Map<Leaf, Integer> balance = new LinkedHashMap<>();
    of(one).forEach(it -> balance.merge(it, 1, Integer::sum));
    of(other).forEach(it -> balance.merge(it, -1, Integer::sum));
    balance.values().removeIf(count -> count == 0);
    return balance.keySet().stream()
        .map(Leaf::path)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Returns the stored elements in the order in which the class writes them, because a set has an
   * order of its own. An element is recognized by the fields that the class writes as they are
   * stored. Both lists have the same length.
   */
  static List<JsonTree> aligned(Elements stored, Elements known) {
    if (covers(stored, known)) {
      return stored.all();
    }
    Set<String> differing = differingPaths(stored, known);
    Map<String, Queue<Integer>> places = new HashMap<>();
    List<JsonTree> aligned = new ArrayList<>();
    for (JsonTree each : known.all()) {
      places
          .computeIfAbsent(identity(each, differing), _ -> new ArrayDeque<>())
          .add(aligned.size());
      aligned.add(null);
    }
    Queue<JsonTree> others = new ArrayDeque<>();
    for (JsonTree each : stored.all()) {
      Queue<Integer> free = places.get(identity(each, differing));
      if (free == null || free.isEmpty()) {
        others.add(each);
      } else {
        aligned.set(free.remove(), each);
      }
    }
    aligned.replaceAll(each -> each == null ? others.remove() : each);
    return aligned;
  }

  /** Whether each value that the class writes is stored in the same place, or is a default. */
  private static boolean covers(JsonTree stored, JsonTree known) {
    return switch (known) {
      case Fields(var byName) when stored instanceof Fields other ->
          byName.entrySet().stream().allMatch(it -> covers(other.get(it.getKey()), it.getValue()));
      case Elements(var all) when stored instanceof Elements(var other) ->
          all.size() == other.size()
              && IntStream.range(0, all.size()).allMatch(i -> covers(other.get(i), all.get(i)));
      case Fields _, Elements _, Literal _, Text _ ->
          stored == null ? !known.isSetScalar() && !known.isContainer() : known.equals(stored);
    };
  }

  private static String identity(JsonTree element, Set<String> differing) {
    return !element.isContainer()
        ? element.text()
        : of(new Elements(List.of(element))).stream()
            .filter(it -> !differing.contains(it.path))
            .map(it -> it.path + it.value.text())
            .sorted()
            .collect(Collectors.joining());
  }
}
