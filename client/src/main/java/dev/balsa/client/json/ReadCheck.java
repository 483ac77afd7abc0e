package dev.balsa.client.json;

import static dev.balsa.client.json.JsonTree.Literal.NULL;
import static dev.balsa.client.json.JsonTree.isNull;

import dev.balsa.client.json.JavaFields.Named;
import dev.balsa.client.json.JsonTree.Elements;
import dev.balsa.client.json.JsonTree.Fields;
import dev.balsa.client.json.JsonTree.Literal;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/** Compares stored JSON with what a class writes after reading it, to find what the read lost. */
final class ReadCheck {

  static final String LOST = "has a stored value that the class reads as null";

  /**
   * A value that may be lost. Only another read can tell.
   *
   * @param probe what to replace in the stored tree for that read
   * @param lostIfAlike whether the loss shows in the same result, or in another one
   */
  record Doubt(String path, IdentityHashMap<JsonTree, JsonTree> probe, boolean lostIfAlike) {}

  /** The stored objects that the class reads as maps. */
  private final Set<Fields> maps = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The stored fields that are null in Java, which is no loss if the library ignores them. */
  private final Map<Named, Doubt> unread = new LinkedHashMap<>();

  private final UnknownConstants constants;

  /** The objects that spell a field otherwise than the class, each with a copy that does not. */
  final IdentityHashMap<Fields, Fields> respelled = new IdentityHashMap<>();

  /** The objects with unknown fields, each with what the class writes for it. */
  private final IdentityHashMap<Fields, Fields> withUnknown = new IdentityHashMap<>();

  private final JavaFields fields;
  private final boolean justWritten;
  private boolean findsOnlyMaps;

  ReadCheck(JavaFields fields, boolean justWritten) {
    this.fields = fields;
    this.justWritten = justWritten;
    constants = new UnknownConstants(fields);
  }

  /** Returns the stored objects that are read as maps, without judging the read again. */
  Set<Fields> findMaps(JsonTree stored, JsonTree known, Object read) {
    findsOnlyMaps = true;
    compare(stored, known, read, FieldPath.ROOT);
    return maps;
  }

  private void fail(String path, String problem) {
    if (!findsOnlyMaps) {
      throw FieldPath.failure(path, problem);
    }
  }

  List<Doubt> doubts() {
    return Stream.concat(constants.doubts(), unread.values().stream()).toList();
  }

  /**
   * Throws if a value is lost.
   *
   * @param read the object for which the class has written the known tree; null if not found
   */
  void compare(JsonTree stored, JsonTree known, Object read, String path) {
    Object value = read instanceof Optional<?> optional ? optional.orElse(null) : read;
    if (isNull(known) && !isNull(stored)) {
      fail(path, LOST);
    }
    switch (stored) {
      case Fields object when known instanceof Fields other -> object(object, other, value, path);
      case Elements list when known instanceof Elements other -> list(list, other, value, path);
      case Literal(String number) when known instanceof Literal(String other) -> {
        if (number.contains(".")
            && other.matches("-?\\d+")
            && Double.parseDouble(number) % 1 != 0) {
          fail(path, "has a stored fraction that the class cuts off");
        }
      }
      case Fields _, Elements _, Literal _, JsonTree.Text _ -> {}
    }
  }

  private void list(Elements stored, Elements known, Object value, String path) {
    int size = known.all().size();
    if (known.all().contains(NULL) && !stored.all().contains(NULL)) {
      fail(FieldPath.element(path), LOST);
    } else if (stored.all().size() == size) {
      Object[] read =
          value instanceof Collection<?> all
              ? all.toArray()
              : value instanceof Object[] all ? all : new Object[0];
      List<JsonTree> sources = Leaf.aligned(stored, known);
      for (int i = 0; i < size; i++) {
        Object element = read.length == size ? read[i] : null;
        compare(sources.get(i), known.all().get(i), element, FieldPath.element(path));
      }
    }
  }

  private void object(Fields stored, Fields known, Object value, String path) {
    if (value instanceof Map<?, ?> map) {
      map(stored, known, map, path);
      return;
    }
    constants.note(stored, known, value, path);
    Map<String, String> unset = new HashMap<>();
    for (String name : known.byName().keySet()) {
      if (isNull(stored.get(name)) && !fields.isComputed(value, name)) {
        unset.put(FieldPath.stem(name), name);
        if (justWritten && stored.get(name) == null && !isNull(known.get(name))) {
          fail(FieldPath.field(path, name), "is omitted, and would read back as its initial value");
        }
      }
    }
    Map<String, String> names = new HashMap<>();
    for (var each : stored.byName().entrySet()) {
      String name = each.getKey();
      Named field = fields.find(value, name);
      Object read = field == null ? null : field.valueIn(value);
      if (known.get(name) != null) {
        if (!fields.isComputed(value, name)) {
          compare(each.getValue(), known.get(name), read, FieldPath.field(path, name));
        }
        continue;
      }
      String own = unset.remove(FieldPath.stem(name));
      if (own == null && field != null && read == null && !isNull(each.getValue())) {
        own = field.name();
      }
      if (own != null && stored.get(own) == null) {
        names.put(name, own);
      } else if (name.equals(own)) {
        Doubt doubt = new Doubt(FieldPath.field(path, name), new IdentityHashMap<>(), false);
        unread.computeIfAbsent(field, _ -> doubt).probe().put(stored, stored.withUnfit(name, true));
        withUnknown.put(stored, known);
      } else if (own != null && isNull(known.get(own)) && !isNull(each.getValue())) {
        fail(FieldPath.field(path, name), LOST);
      } else {
        withUnknown.put(stored, known);
      }
    }
    if (!names.isEmpty()) {
      respelled.put(stored, stored.renamed(names));
    }
  }

  private void map(Fields stored, Fields known, Map<?, ?> map, String path) {
    maps.add(stored);
    Map<String, Object> values = new HashMap<>();
    map.forEach((key, value) -> values.put(key == null ? null : key.toString(), value));
    String entry = FieldPath.field(path, "*");
    stored
        .byName()
        .forEach(
            (key, value) -> {
              if (known.get(key) != null || values.getOrDefault(key, key) == null) {
                compare(value, known.get(key), values.get(key), entry);
              } else if (values.containsKey(null)) {
                fail(path, "has a stored key that the class reads as null");
              }
            });
  }

  /**
   * Returns the stored text in orders in which another name of a field would win. The second ends
   * as the stored one does, because Jackson ignores a name that follows a complete record.
   */
  List<String> inOtherOrders(JsonTree tree) {
    IdentityHashMap<Fields, Fields> reversed = new IdentityHashMap<>();
    IdentityHashMap<Fields, Fields> sameEnd = new IdentityHashMap<>();
    withUnknown.forEach(
        (stored, known) -> {
          SequencedMap<String, JsonTree> order = reversed(stored, known);
          reversed.put(stored, new Fields(new LinkedHashMap<>(order)));
          stored.byName().reversed().keySet().stream()
              .filter(name -> known.get(name) != null)
              .findFirst()
              .filter(
                  last ->
                      stored.get(last).isSetScalar()
                          || stored.byName().lastEntry().getKey().equals(last))
              .ifPresent(last -> order.putLast(last, stored.get(last)));
          sameEnd.put(stored, new Fields(order));
        });
    return withUnknown.isEmpty() ? List.of() : List.of(tree.text(reversed), tree.text(sameEnd));
  }

  /**
   * Reverses the order of the scalars that are set. Any other value comes first, and so counts only
   * if it is stored last: 0.2.0 left the default or the outdated list of a former name in front.
   * The class's own container stays behind, unless it is empty and another name has filled it.
   */
  private static SequencedMap<String, JsonTree> reversed(Fields stored, Fields known) {
    SequencedMap<String, JsonTree> order = new LinkedHashMap<>(stored.byName().reversed());
    for (boolean isKnown : List.of(false, true)) {
      for (var each : stored.byName().entrySet()) {
        JsonTree value = each.getValue();
        boolean filled =
            (value.equals(new Elements(List.of()))
                    || value.equals(new Fields(new LinkedHashMap<>())))
                && !value.equals(known.get(each.getKey()));
        if (isKnown == (known.get(each.getKey()) != null)
            && !value.isSetScalar()
            && !(isKnown && value.isContainer() && !filled)) {
          order.putFirst(each.getKey(), value);
        }
      }
    }
    return order;
  }
}
