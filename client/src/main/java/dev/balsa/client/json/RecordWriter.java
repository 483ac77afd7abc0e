package dev.balsa.client.json;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/** Writes one record by its {@link Schema}. */
final class RecordWriter {

  /** Parsers limit the length of a number, so a longer one is a string. */
  private static final int MAX_DIGITS = 1_000;

  private final JsonText out = new JsonText();

  /** Whether only a read can tell if a collection comes back as it was. */
  private boolean needsCheck;

  private RecordWriter() {}

  static String write(Schema schema, Object value) {
    RecordWriter writer = new RecordWriter();
    try {
      String text = writer.value(schema, value).toString();
      Object back = writer.needsCheck ? RecordReader.read(schema, text, false) : value;
      String path = ObjectDiff.between(value, back);
      if (path != null) {
        throw UnfitException.at(
            path,
            "has a comparator or a kind of collection that would not read back. Copy it into a"
                + " plain one of the field's type, or let a record's constructor restore it");
      }
      return text;
    } catch (UnfitException e) {
      throw UnfitException.about("the value", e);
    }
  }

  private JsonText value(Schema schema, Object value) {
    return switch (schema) {
      case Schema.Maybe it when value != null -> value(it.content(), Containers.unwrap(value));
      case Schema.Maybe it ->
          throw new UnfitException("is null, and would read back as %s", it.empty());
      case Schema _ when value == null -> out.append("null");
      case Scalar it -> scalar(value, it.write(value));
      case Schema.Elements it -> elements(it.type(), it.elements(), value);
      case Schema.Entries it -> entries(it.keys(), it.values(), (Map<?, ?>) value);
      case Schema.Payload it -> payload(it, value);
      case Schema.Fields it -> fields(it, out.open('{'), value);
      case Schema.Sealed it -> subtype(it, value);
    };
  }

  /** JSON has no literals for NaN and the infinities. */
  private JsonText scalar(Object value, String text) {
    boolean isNumber = value instanceof Number && !text.equals("NaN") && !text.endsWith("Infinity");
    boolean isLiteral = value instanceof Boolean || (isNumber && text.length() <= MAX_DIGITS);
    return isLiteral ? out.append(text) : out.string(text);
  }

  private JsonText elements(Class<?> type, Schema elements, Object value) {
    needsCheck |= !Containers.ruleOf(value).isEmpty();
    needsCheck |= value instanceof Set && !Set.class.isAssignableFrom(type);
    out.open('[');
    for (Object each : type.isArray() ? Containers.elements(value) : (Collection<?>) value) {
      needsCheck |= each == null && Queue.class.isAssignableFrom(type); // few queues take it
      value(elements, each).append(",");
    }
    return out.close(']');
  }

  private JsonText entries(Schema keys, Schema values, Map<?, ?> map) {
    needsCheck |= !Containers.ruleOf(map).isEmpty();
    out.open(keys instanceof Scalar ? '{' : '[');
    for (Map.Entry<?, ?> each : map.entrySet()) {
      if (!(keys instanceof Scalar names)) {
        out.open('[');
        value(keys, each.getKey()).append(",");
        value(values, each.getValue()).close(']').append(",");
      } else if (each.getKey() == null) {
        throw new UnfitException("has null as a key");
      } else {
        out.string(names.write(each.getKey())).append(":");
        value(values, each.getValue()).append(",");
      }
    }
    return out.close(keys instanceof Scalar ? '}' : ']');
  }

  private JsonText payload(Schema.Payload schema, Object value) {
    boolean isWhole =
        schema.parser() != null || value instanceof Number || value instanceof Boolean;
    if (isWhole && value.equals(RecordReader.read(schema, value.toString(), false))) {
      return out.append(value.toString());
    }
    return switch (value) {
      case String text -> out.string(text);
      case List<?> list -> elements(List.class, schema, list);
      case Map<?, ?> map -> entries(RecordReader.NAMES, schema, map);
      default ->
          throw new UnfitException(
              "holds a %s that would not read back equal. Use null, strings, booleans, lists, maps,"
                  + " finite doubles, and the smallest of Integer, Long and BigInteger",
              value.getClass().getName());
    };
  }

  private JsonText subtype(Schema.Sealed sealed, Object value) {
    Class<?> type = value instanceof Enum<?> it ? it.getDeclaringClass() : value.getClass();
    requireClass(sealed.names().containsKey(type), value, sealed.type());
    String name = sealed.names().get(type);
    out.open('{');
    if (name != null) {
      out.string(Schema.TYPE).append(":").string(name).append(",");
    }
    if (sealed.subtypes().get(name) instanceof Schema.Fields it) {
      return fields(it, out, value);
    }
    out.string(Schema.CONSTANT).append(":");
    return value(sealed.subtypes().get(name), value).close('}');
  }

  private static void requireClass(boolean fits, Object value, Class<?> type) {
    if (!fits) {
      String reason = "holds a %s, which would not read back, because %s is not sealed with it";
      throw new UnfitException(reason, value.getClass().getName(), type.getName());
    }
  }

  private JsonText fields(Schema.Fields fields, JsonText opened, Object value) {
    requireClass(value.getClass() == fields.type(), value, fields.type());
    for (Schema.Slot each : fields.slots()) {
      try {
        opened.append(each.label());
        var accessor = each.accessor();
        value(each.schema(), accessor == null ? each.field().get(value) : accessor.invoke(value));
        opened.append(",");
      } catch (ReflectiveOperationException | RuntimeException e) {
        throw UnfitException.about(each.field(), e);
      }
    }
    return opened.close('}');
  }
}
