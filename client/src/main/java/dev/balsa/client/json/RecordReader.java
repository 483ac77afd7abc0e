package dev.balsa.client.json;

import static dev.balsa.client.json.UnfitException.require;

import dev.balsa.client.json.Schema.Slot;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads a record by its {@link Schema}.
 *
 * @param shared whether its collections must be unmodifiable
 */
record RecordReader(boolean shared) {

  static final Scalar NAMES = Scalar.of(String.class);

  private static final String OTHER_NAME =
      "has its value in another spelling, or under a name that only Jackson reads";

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the schema is that of V
  static <V> V read(Schema schema, String text, boolean shared) {
    try {
      Json stored = Json.parse(text);
      boolean isUnnamed = schema instanceof Schema.Sealed && stored.get(Schema.TYPE) == null;
      Schema root = isUnnamed ? ((Schema.Sealed) schema).subtypes().get(null) : schema;
      if (root instanceof Schema.Fields it
          && stored.isObject()
          && stored.children.stream().noneMatch(each -> slotOf(it, stored, each) != null)) {
        ClassNames.of(it.type()).requireOwn(stored);
      }
      return (V) new RecordReader(shared).value(schema, stored);
    } catch (UnfitException e) {
      throw UnfitException.about("the value", e);
    }
  }

  private Object value(Schema schema, Json stored) {
    if (stored.isNull()) {
      return schema instanceof Schema.Maybe it ? it.empty() : null;
    }
    return switch (schema) {
      case Scalar it when stored.isContainer() -> new Times(stored).read(it.type());
      case Scalar it -> it.read(stored.string());
      case Schema.Fields it -> fields(it, stored);
      case Schema.Elements it -> elements(it, stored);
      case Schema.Entries it -> entries(it, stored);
      case Schema.Maybe it -> it.wrap().apply(value(it.content(), stored));
      case Schema.Payload it -> payload(it, stored);
      case Schema.Sealed it -> {
        Json name = stored.get(Schema.TYPE);
        Schema subtype = it.subtypes().get(name == null ? null : name.string());
        require(subtype != null, "an object whose @type is a subtype of " + it.type().getName());
        yield value(subtype, subtype instanceof Scalar ? stored.get(Schema.CONSTANT) : stored);
      }
    };
  }

  private Object elements(Schema.Elements schema, Json stored) {
    Class<?> type = schema.type();
    if (type == byte[].class && stored.isString()) {
      return Base64.getDecoder().decode(stored.string());
    }
    require(stored.isArray(), "an array");
    Collection<Object> all = schema.empty().get();
    stored.children.forEach(it -> all.add(value(schema.elements(), it)));
    if (!type.isArray()) {
      return shared ? Containers.unmodifiable(all, type) : all;
    }
    Object array = Array.newInstance(type.componentType(), all.size());
    for (int i = 0; i < all.size(); i++) {
      Array.set(array, i, ((List<?>) all).get(i));
    }
    return array;
  }

  private Object entries(Schema.Entries schema, Json stored) {
    require(stored.isContainer(), "a map");
    Map<Object, Object> map = schema.empty().get();
    for (Json each : stored.children) {
      boolean isPair = stored.isArray() && each.isArray() && each.children.size() == 2;
      require(isPair || (stored.isObject() && schema.keys() instanceof Scalar), "a pair");
      Object key =
          isPair
              ? value(schema.keys(), each.children.getFirst())
              : ((Scalar) schema.keys()).read(each.name());
      Object value = value(schema.values(), isPair ? each.children.getLast() : each);
      require(!map.containsKey(key), "a map with unique keys");
      map.put(key, value);
    }
    return shared ? Containers.unmodifiable(map, schema.type()) : map;
  }

  private Object payload(Schema.Payload schema, Json stored) {
    if (schema.parser() != null) {
      Object tree = JavaFields.call(() -> schema.parser().invoke(null, stored.text()));
      int numbers = stored.longNumbers(); // an older Gson takes some of them for strings
      boolean isWhole = numbers == 0 || numbers == Json.parse(tree.toString()).longNumbers();
      require(isWhole, "within the numbers that this version of Gson reads");
      return schema.type().cast(tree);
    } else if (stored.isArray()) {
      return elements(new Schema.Elements(List.class, schema, ArrayList::new), stored);
    } else if (stored.isObject()) {
      return entries(new Schema.Entries(Map.class, NAMES, schema, LinkedHashMap::new), stored);
    }
    String text = stored.string();
    if (stored.isString() || text.equals("true") || text.equals("false")) {
      return stored.isString() ? text : Boolean.valueOf(text);
    } else if (text.matches("-?\\d+")) {
      BigInteger whole = new BigInteger(text);
      Object large = whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : whole;
      return whole.bitLength() < Integer.SIZE ? (Object) whole.intValue() : large;
    }
    BigDecimal exact = new BigDecimal(text);
    double rough = Double.parseDouble(text);
    boolean fits = Double.isFinite(rough) && BigDecimal.valueOf(rough).compareTo(exact) == 0;
    return fits ? (Object) rough : exact;
  }

  private Object fields(Schema.Fields schema, Json stored) {
    require(stored.isObject(), "an object");
    Json[] places = new Json[schema.slots().size()];
    List<String> unknown = new ArrayList<>(0);
    int next = 0; // most members come in the order of the fields
    for (Json each : stored.children) {
      boolean isNext = next < places.length && each.hasLabel(schema.slots().get(next).label());
      Slot slot = isNext ? schema.slots().get(next) : slotOf(schema, stored, each);
      Json earlier = slot == null ? null : places[slot.index()];
      if (earlier != null && ReadCheck.conflict(earlier, each, slot.name())) {
        throw UnfitException.about(slot.field(), new UnfitException(ReadCheck.TWO_VALUES));
      } else if (slot != null) {
        places[slot.index()] = each;
        next = slot.index() + 1;
      } else if (!each.isNull() && !each.name().equals(Schema.TYPE)) {
        unknown.add(each.name());
      }
    }
    Object[] values = new Object[places.length];
    readInto(values, schema, places);
    Map<Integer, Object> missing = Map.of();
    for (Slot each : schema.slots()) {
      if (places[each.index()] == null) {
        var fills = ClassNames.of(schema.type()).jacksonFills();
        if (unknown.stream().anyMatch(name -> fills.test(name, each.field()))) {
          throw UnfitException.about(each.field(), new UnfitException(OTHER_NAME));
        }
        values[each.index()] = each.zero();
        missing = new LinkedHashMap<>(missing);
        boolean isContainer =
            each.schema() instanceof Schema.Elements || each.schema() instanceof Schema.Entries;
        missing.put(each.index(), isContainer ? value(each.schema(), Json.parse("[]")) : null);
      }
    }
    try {
      return schema
          .factory()
          .create(values, missing, shared, () -> readInto(values, schema, places));
    } catch (RuntimeException e) {
      if (shared) { // a constructor may change the collection that it gets
        return new RecordReader(false).fields(schema, stored);
      }
      throw e;
    }
  }

  private void readInto(Object[] values, Schema.Fields schema, Json[] places) {
    for (Slot each : schema.slots()) {
      Json place = places[each.index()];
      try {
        if (place != null) {
          values[each.index()] = place.isNull() ? each.zero() : value(each.schema(), place);
        }
      } catch (RuntimeException e) {
        throw UnfitException.about(each.field(), e);
      }
    }
  }

  /** Returns null for an unknown name. Another spelling counts unless the field's own is there. */
  private static Slot slotOf(Schema.Fields schema, Json stored, Json member) {
    if (schema.byName().containsKey(member.name())) {
      return schema.byName().get(member.name());
    }
    Slot slot = schema.byStem().get(JavaFields.stem(member.name()));
    Json own = slot == null ? null : stored.get(slot.name());
    Field field = slot != null ? slot.field() : ClassNames.of(schema.type()).find(member.name());
    boolean isOnlyJacksons =
        slot == null
            && field != null
            && !JavaFields.has(field, JavaFields.SERIALIZED_NAME)
            && stored.get(field.getName()) == null;
    if (!member.isNull() && (isOnlyJacksons || (own != null && own.isNull()))) {
      throw UnfitException.about(field, new UnfitException(OTHER_NAME));
    }
    return own == null ? slot : null;
  }
}
