package dev.balsa.client.json;

import static dev.balsa.client.json.JsonTree.Literal.NULL;
import static dev.balsa.client.json.JsonTree.isNull;

import dev.balsa.client.json.JsonTree.Elements;
import dev.balsa.client.json.JsonTree.Fields;
import dev.balsa.client.json.JsonTree.Literal;
import dev.balsa.client.json.JsonTree.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A three-way merge that carries the fields which a class does not know through an update.
 *
 * <p>Its inputs are the <i>stored</i> JSON, what the class writes for that value <i>before</i> the
 * update, and what it writes <i>after</i> it. The difference between the last two is the update,
 * and everything else stays as it is stored. The result must read back as the updated value.
 */
final class JsonMerge {

  private static final String UNCLEAR =
      "has elements or entries with fields that the class does not know, and it is unclear which"
          + " has become which. Change, remove and add them in separate updates, or drop those"
          + " fields with put or rewriteAll";

  private final FormerNames formerNames;

  /** Whether to write all values that the class writes, and only its own nulls. */
  private boolean literally;

  /**
   * The stored forms of removed values that have unknown fields, by what the class wrote. The form
   * is null if an equal value in another place may be a different one.
   */
  private final Map<String, JsonTree> removed = new HashMap<>();

  private final Set<Leaf> removedLeaves = new HashSet<>();

  /** Whether all removals are known, so that a new value can be compared with them. */
  private boolean findsMoves;

  private JsonMerge(FormerNames formerNames) {
    this.formerNames = formerNames;
  }

  /** Returns the text to store. */
  static String merge(String stored, String before, String after, JsonCodec<?> codec)
      throws Exception {
    JsonTree base = JsonTree.parse(stored, false);
    Version old = new Version(before, codec);
    Version updated = new Version(after, codec);
    JsonMerge merge =
        new JsonMerge(new FormerNames(old, updated, codec.mapsIn(stored, base, old.tree)));
    String merged = merge.record(base, old.tree, updated.tree);
    if (updated.differenceTo(merged) == null) {
      return merged;
    }
    merge.literally = true; // a default may depend on a changed field, or a setter refuse null
    merged = merge.record(base, old.tree, updated.tree);
    String path = updated.differenceTo(merged);
    if (path != null) {
      String _ = codec.rewrite(merged); // if it is unreadable, that names the field
      throw FieldPath.failure(path, "would not read back as the update has left it");
    }
    return merged;
  }

  private String record(JsonTree stored, JsonTree before, JsonTree after) {
    JsonTree merged;
    findsMoves = false;
    do {
      removed.clear();
      removedLeaves.clear();
      merged = value(stored, before, after, FieldPath.ROOT);
    } while (formerNames.foundMore());
    findsMoves = !removed.isEmpty();
    return (findsMoves ? value(stored, before, after, FieldPath.ROOT) : merged).text();
  }

  private JsonTree value(JsonTree stored, JsonTree before, JsonTree after, String path) {
    if (isSame(before, after)) {
      return stored;
    } else if (findsMoves && !before.equals(after) && removed.containsKey(after.unordered())) {
      return added(after, path);
    }
    return switch (after) {
      case Fields a when stored instanceof Fields s && before instanceof Fields b ->
          object(s, b, a, path);
      case Elements a when stored instanceof Elements s && before instanceof Elements b ->
          list(s, b, a, path);
      case Fields _, Elements _, Literal _, Text _ -> added(after, path);
    };
  }

  /** Unlike {@code equals}, it sees the order of a map's entries. */
  private static boolean isSame(JsonTree one, JsonTree other) {
    return one != null
        && one.equals(other)
        && (!one.isContainer() || one.text().equals(other.text()));
  }

  /** Returns a new value, with the unknown fields of what has moved into it. */
  private JsonTree added(JsonTree value, String path) {
    if (!findsMoves || !value.isContainer()) {
      return value;
    }
    JsonTree moved = removed.get(value.text());
    if (moved != null) {
      return moved;
    } else if (Leaf.of(value).stream().anyMatch(removedLeaves::contains)) {
      throw FieldPath.failure(path, UNCLEAR);
    }
    Fields none = new Fields(new LinkedHashMap<>());
    return value instanceof Elements(var all)
        ? new Elements(all.stream().map(it -> added(it, path)).toList())
        : object(none, none, (Fields) value, path);
  }

  private void noteRemoval(JsonTree stored, JsonTree before, boolean mayMove) {
    if (!findsMoves && Leaf.hasUnknownFields(stored, before)) {
      String known = before.text();
      boolean only = !removed.containsKey(known) || stored.equals(removed.get(known));
      removed.put(known, mayMove && only ? stored : null);
      removed.putIfAbsent(before.unordered(), null);
      removedLeaves.addAll(Leaf.of(before));
    }
  }

  private JsonTree object(Fields stored, Fields before, Fields after, String path) {
    Set<String> known = new LinkedHashSet<>(after.byName().keySet());
    known.addAll(before.byName().keySet());
    List<String> order = List.copyOf(stored.byName().keySet());
    List<String> unknown = order.stream().filter(name -> !known.contains(name)).toList();
    boolean hasContainers = unknown.stream().map(stored::get).anyMatch(JsonTree::isContainer);
    List<String> candidates = formerNames.candidates(unknown, stored);
    Set<String> hiding = mayHideUnknown(stored, known);
    SequencedMap<String, JsonTree> merged = new LinkedHashMap<>(stored.byName());
    for (String name : known) {
      JsonTree old = before.get(name);
      JsonTree next = after.get(name);
      if (isSame(old, next)) {
        if (literally && !isNull(next)) {
          merged.putIfAbsent(name, next);
        }
        continue;
      }
      List<String> places = formerNames.of(name, candidates, stored, before, after);
      if (places.isEmpty() || stored.get(name) != null) {
        places.add(name);
      }
      places.sort(Comparator.comparingInt(order::indexOf));
      JsonTree value = field(stored.get(places.getLast()), old, next, FieldPath.field(path, name));
      for (String place : places) {
        if (value == null && (literally || (place.equals(name) && !hiding.contains(name)))) {
          merged.remove(place);
        } else if (value != null && (value.isContainer() ? !hasContainers : value.isSetScalar())) {
          merged.put(place, value);
        } else { // beside another name of the field, such a value counts only if it is the last
          merged.putLast(place, value == null ? NULL : value);
        }
      }
    }
    if (unknown.stream().map(stored::get).allMatch(JsonTree::isNull)) { // it may be an ordered map
      known.stream().filter(merged::containsKey).forEach(it -> merged.putLast(it, merged.get(it)));
    }
    return new Fields(merged);
  }

  /**
   * Returns the fields that follow an unknown one of their kind. That may be their new name, whose
   * outdated value would count again if they were omitted, so they are cleared with a null.
   */
  private static Set<String> mayHideUnknown(Fields stored, Set<String> known) {
    Set<Class<?>> kinds = new HashSet<>();
    Set<String> hiding = new HashSet<>();
    for (var each : stored.byName().entrySet()) {
      if (!known.contains(each.getKey()) && !isNull(each.getValue())) {
        kinds.add(each.getValue().getClass());
      } else if (kinds.contains(each.getValue().getClass())) {
        hiding.add(each.getKey());
      }
    }
    return hiding;
  }

  /** Each of the three is null if the field is absent, and so is the result. */
  private JsonTree field(JsonTree stored, JsonTree before, JsonTree after, String path) {
    if (stored == null || before == null) {
      return after == null ? null : added(after, path);
    } else if (!isNull(after)) {
      return value(stored, before, after, path);
    } else if (stored instanceof Elements s && before instanceof Elements b) {
      JsonTree _ = list(s, b, new Elements(List.of()), path); // its elements may have moved
    } else {
      noteRemoval(stored, before, false); // its name was its identity
    }
    return after;
  }

  /**
   * An element that is equal keeps its stored form, wherever it moves. If none has moved and the
   * length is the same, the others were edited in place. Otherwise they are removed or new.
   */
  private JsonTree list(Elements stored, Elements before, Elements after, String path) {
    boolean whole = stored.all().size() == before.all().size();
    if (!whole && !after.all().isEmpty() && Leaf.hasUnknownFields(stored, before)) {
      throw FieldPath.failure(path, UNCLEAR); // a set has taken different elements for one
    }
    List<JsonTree> sources = whole ? Leaf.aligned(stored, before) : before.all();
    List<String> from = identities(before, after);
    List<String> to = identities(after, before);
    Map<String, Queue<Integer>> unused = new HashMap<>();
    for (int i = 0; i < from.size(); i++) {
      unused.computeIfAbsent(from.get(i), _ -> new ArrayDeque<>()).add(i);
    }
    boolean inPlace = isEditedInPlace(from, to, sources, before, after, path);
    List<JsonTree> merged = new ArrayList<>();
    for (JsonTree each : after.all()) {
      Queue<Integer> equal = unused.get(to.get(merged.size()));
      if (inPlace || (equal != null && !equal.isEmpty())) {
        int i = inPlace ? merged.size() : equal.remove();
        merged.add(value(sources.get(i), before.all().get(i), each, FieldPath.element(path)));
      } else {
        merged.add(added(each, path));
      }
    }
    Set<String> remaining = new HashSet<>(to);
    for (int i = 0; i < from.size() && !inPlace; i++) {
      String known = from.get(i);
      Integer gone = unused.get(known).peek();
      if (gone != null) {
        noteRemoval(sources.get(gone), before.all().get(gone), true);
        noteRemoval(sources.get(i), before.all().get(i), true);
        // Of equal elements with different unknown fields, any may be the removed one.
        if (remaining.contains(known)
            && removed.containsKey(before.all().get(i).unordered())
            && !sources.get(gone).equals(sources.get(i))) {
          throw FieldPath.failure(path, UNCLEAR);
        }
      }
    }
    return new Elements(merged);
  }

  /** The order within an element counts, unless the other list does not have it in that order. */
  private static List<String> identities(Elements list, Elements other) {
    Set<String> exact = new HashSet<>(other.all().stream().map(JsonTree::text).toList());
    return list.all().stream()
        .map(it -> exact.contains(it.text()) ? "=" + it.text() : it.unordered())
        .toList();
  }

  private static boolean isEditedInPlace(
      List<String> from,
      List<String> to,
      List<JsonTree> sources,
      Elements before,
      Elements after,
      String path) {
    if (from.size() != to.size()) {
      return false;
    }
    List<Integer> changed =
        IntStream.range(0, to.size()).filter(i -> !from.get(i).equals(to.get(i))).boxed().toList();
    Set<String> replaced = new HashSet<>(changed.stream().map(from::get).toList());
    if (changed.stream().map(to::get).anyMatch(replaced::contains)) {
      return false;
    }
    boolean mayHaveMoved = Leaf.haveMoved(changed, before, after);
    if (mayHaveMoved
        && changed.stream()
            .anyMatch(i -> Leaf.hasUnknownFields(sources.get(i), before.all().get(i)))) {
      throw FieldPath.failure(path, UNCLEAR); // the values may also coincide after edits in place
    }
    return !mayHaveMoved;
  }
}
