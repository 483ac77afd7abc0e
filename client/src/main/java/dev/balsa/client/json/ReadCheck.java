package dev.balsa.client.json;

import dev.balsa.api.UnusableValueException;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares stored JSON with what its object writes, to find what a mapper's read has lost. Another
 * form of a value, such as that of a time, is no loss. Its methods return the loss, or null.
 *
 * @param respelled the members that need the spelling of the class, each with its new text
 */
record ReadCheck(Json root, Function<String, ?> reader, Map<Json, String> respelled) {

  static final String TWO_VALUES =
      "has different values under its present and its former name. Remove one of them, or replace"
          + " the record with put";

  private static final String LOST = "has a stored value that the class reads as null, or drops";

  /** Hardly a type can hold it. A class that takes it only computes that member, or ignores it. */
  private static final String UNFIT = "[[],\"?\"]";

  /** Throws if a value is lost. Returns the members to respell for another read. */
  static Map<Json, String> run(Json stored, Part known, Function<String, ?> reader) {
    if (known.type != null
        && known.json.children.stream().allMatch(it -> stored.get(it.name()) == null)) {
      ClassNames.of(known.type).requireOwn(stored);
    }
    ReadCheck check = new ReadCheck(stored, reader, new HashMap<>());
    RuntimeException loss = check.compare(stored, known);
    if (loss != null && check.respelled.isEmpty()) {
      throw loss;
    }
    return check.respelled;
  }

  /**
   * Of two names of a field, the last counts. Updates of 0.2.0 left a default, or the outdated
   * collection of a former name, in front. Any other difference may be an old instance's update.
   */
  static boolean conflict(Json earlier, Json later, String own) {
    return earlier.isSet()
        && !earlier.name().equals(later.name())
        && !(later.isContainer() && later.name().equals(own))
        && !earlier.with(Map.of()).equals(later.with(Map.of()));
  }

  private RuntimeException compare(Json stored, Part parent, int index) {
    boolean same = stored.hasSameText(parent.json.children.get(index));
    return same ? null : compare(stored, parent.child(index));
  }

  private RuntimeException compare(Json stored, Part known) {
    if (known.json.isNull()) {
      return stored.isNull() ? null : UnfitException.at(known.path(), LOST);
    } else if (stored.isObject() && known.json.isObject()) {
      return object(stored, known);
    } else if (stored.isArray() && known.json.isArray()) {
      return list(stored, known);
    } else if (stored.isString() && known.value instanceof Enum<?> constant) {
      // No name of any constant, so it is an alias only if nonsense would not give the same.
      boolean isDefault =
          !stored.string().equals(known.json.string())
              && ClassNames.constant(constant, stored.string()) == null
              && ObjectDiff.between(readWith(stored, stored.text()), readWith(stored, "\"?\""))
                  == null;
      return isDefault
          ? UnfitException.at(known.path(), "has a constant that its enum lacks")
          : null;
    }
    boolean isFraction =
        stored.isNumber() && known.json.isNumber() && Double.parseDouble(stored.text()) % 1 != 0;
    return isFraction && known.json.text().chars().skip(1).allMatch(Character::isDigit)
        ? UnfitException.at(known.path(), "has a stored fraction that the class cuts off")
        : null;
  }

  /** Whether the mapper reads a member into the object. It costs a read of the record. */
  boolean reads(Json member) {
    return readWith(member, UNFIT) == null;
  }

  /** Returns the record with another text for one value; null if the mapper refuses that. */
  private Object readWith(Json value, String text) {
    try {
      return reader.apply(value == root ? text : root.with(Map.of(value, value.label() + text)));
    } catch (UnusableValueException refused) {
      return null;
    }
  }

  private RuntimeException list(Json stored, Part known) {
    List<Json> from = stored.children;
    int size = known.json.children.size();
    boolean isSet = known.value instanceof Set;
    if (size < from.size() && (size == 0 || !isSet)) { // duplicates and nulls say nothing
      long values = from.stream().filter(it -> !it.isNull()).map(Json::text).distinct().count();
      return size < values ? UnfitException.at(known.path(), LOST) : null;
    }
    boolean inOrder = size == from.size() && !(isSet && size > 0 && from.getFirst().isContainer());
    RuntimeException loss = null;
    for (int i = 0; inOrder && i < size && loss == null; i++) {
      loss = compare(from.get(i), known, i);
    }
    int[] places = inOrder && loss == null ? new int[0] : Alignment.of(from, known.json.children);
    // A constructor may have sorted the list.
    if (!inOrder || IntStream.range(0, places.length).anyMatch(i -> places[i] != i)) {
      loss = null;
      for (int i = 0; i < places.length && loss == null; i++) {
        Json each = from.get(i);
        loss = compare(each, known, places[i]);
        if (loss != null && size < from.size()) { // it may be the duplicate of another element
          loss =
              IntStream.range(0, size).anyMatch(j -> compare(each, known, j) == null) ? null : loss;
        }
      }
    }
    return loss;
  }

  private RuntimeException object(Json stored, Part known) {
    List<Json> written = known.json.children;
    int next = 0; // most members come in the order in which the class writes them
    for (Json each : stored.children) {
      boolean isNext = next < written.size() && each.hasSameLabel(written.get(next));
      int index = isNext ? next : known.json.indexOf(known.ownName(each.name()));
      next = index < 0 ? next : index + 1;
      RuntimeException loss;
      if (index < 0) {
        loss = unwritten(stored, each, known);
      } else if (isNext || known.type == null || each.name().equals(written.get(index).name())) {
        loss = compare(each, known, index);
      } else {
        loss = renamed(stored, each, known, index);
      }
      if (loss != null && (known.type == null || reads(each))) {
        return loss;
      }
    }
    return null;
  }

  /** Checks a member that the class writes in another spelling, or under a new name. */
  private RuntimeException renamed(Json stored, Json member, Part known, int index) {
    String name = known.json.children.get(index).name();
    Json own = stored.get(name);
    if (JavaFields.stem(name).equals(JavaFields.stem(member.name()))) {
      if (own != null && own.isNull() && !member.isNull()) {
        throw UnfitException.at(known.child(index).path(), LOST);
      } else if (own == null) {
        respelled.put(member, JsonText.label(name) + member.text());
      }
      return null;
    } else if (own == null) {
      return compare(member, known, index);
    }
    boolean isLast = stored.indexOf(member.name()) > stored.indexOf(name);
    boolean conflicts = isLast ? conflict(own, member, name) : conflict(member, own, name);
    return conflicts ? UnfitException.at(known.child(index).path(), TWO_VALUES) : null;
  }

  /** Checks a member that is unknown, or that the mapper omits for being null. */
  private RuntimeException unwritten(Json stored, Json member, Part known) {
    if (known.value instanceof Map) { // the key may only have another form
      boolean isLost = known.json.children.size() < stored.children.size() && member.isSet();
      return isLost || known.json.get("null") != null
          ? UnfitException.at(known.path(), LOST)
          : null;
    }
    Field field = known.field(member.name());
    if (field == null || member.isNull() || known.valueOf(field) != null) {
      return null;
    }
    String name = JavaFields.namesOf(field).getFirst();
    if (stored.get(name) == null && !reads(member)) {
      respelled.put(member, JsonText.label(name) + member.text());
    }
    return UnfitException.at(known.path() + "." + member.name(), LOST);
  }
}
