package dev.balsa.client.json;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * How a type is stored in Balsa's own format, which must never change; golden files pin it. The
 * format also reads what a Gson with default settings has written. {@link Schemas} fills the
 * collections of these records, which may lead back to their owners, and no one changes them later.
 */
sealed interface Schema
    permits Scalar,
        Schema.Maybe,
        Schema.Elements,
        Schema.Entries,
        Schema.Payload,
        Schema.Fields,
        Schema.Sealed {

  /** The member that names a subtype. No field of Java has this name. */
  String TYPE = "@type";

  /** The member that holds the constant if the subtype is an enum. */
  String CONSTANT = "value";

  /** An optional value, as its content or null. */
  record Maybe(Schema content, Object empty, UnaryOperator<Object> wrap) implements Schema {}

  /** A collection or an array. */
  record Elements(Class<?> type, Schema elements, Supplier<Collection<Object>> empty)
      implements Schema {}

  /** A map, as an object if its keys are scalars, and otherwise as an array of pairs. */
  record Entries(Class<?> type, Schema keys, Schema values, Supplier<Map<Object, Object>> empty)
      implements Schema {}

  /** A tree of the application's Gson, or with a null parser, any of JSON's own kinds of value. */
  record Payload(Class<?> type, Method parser) implements Schema {}

  /** A record or a plain class. The slots go by their names and aliases, and by their stems. */
  record Fields(
      Class<?> type,
      List<Slot> slots,
      Map<String, Slot> byName,
      Map<String, Slot> byStem,
      ObjectFactory factory)
      implements Schema {}

  /** A stored field. The accessor is that of a record, and zero is its value if it is never set. */
  record Slot(
      int index,
      String name,
      String label,
      Field field,
      Method accessor,
      Schema schema,
      Object zero) {}

  /** A sealed type. If it has instances of its own, their name is null, as for a plain class. */
  record Sealed(Class<?> type, Map<Class<?>, String> names, Map<String, Schema> subtypes)
      implements Schema {}
}
