package dev.balsa.client.json;

import dev.balsa.api.UnusableValueException;
import dev.balsa.client.json.Schema.Fields;
import dev.balsa.client.json.Schema.Maybe;
import dev.balsa.client.json.Schema.Sealed;
import dev.balsa.client.json.Schema.Slot;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Finds the {@link Schema} of a class and of all types within it, or refuses one of them. */
record Schemas(Map<JavaType, Schema> known) {

  private static final String JSON_ADAPTER = JavaFields.GSON + "annotations\\.JsonAdapter";

  static Schema of(Class<?> type, Scalar bytes) {
    try {
      var known = new HashMap<JavaType, Schema>(Map.of(JavaType.of(bytes.type(), Map.of()), bytes));
      return new Schemas(known).of(JavaType.of(type, Map.of()));
    } catch (UnfitException e) {
      throw UnfitException.about("the map's value", e);
    }
  }

  private Schema of(JavaType type) {
    Class<?> raw = type.raw();
    if (JavaFields.has(raw, JSON_ADAPTER)) {
      throw UnfitException.ofType(raw, "has a @JsonAdapter");
    } else if (known.computeIfAbsent(type, _ -> Scalar.of(raw)) != null) {
      return known.get(type);
    } else if (raw.isArray()) {
      return new Schema.Elements(raw, of(type.argument(0)), ArrayList::new);
    } else if (raw.getName().matches(JavaFields.GSON + "Json(Element|Object|Array|Primitive)")) {
      String name = raw.getPackageName() + ".JsonParser";
      Class<?> parser = JavaFields.call(() -> Class.forName(name, true, raw.getClassLoader()));
      return new Schema.Payload(
          raw, JavaFields.call(() -> parser.getMethod("parseString", String.class)));
    } else if (!JavaFields.isOfJdk(raw)) {
      return raw.isSealed() ? sealed(type) : fields(type);
    } else if (Collection.class.isAssignableFrom(raw)) {
      return new Schema.Elements(raw, of(type.argument(0)), Containers.creator(type));
    } else if (Map.class.isAssignableFrom(raw)) {
      boolean free =
          type.argument(0).raw() == String.class && type.argument(1).raw() == Object.class;
      Schema values = free ? new Schema.Payload(Object.class, null) : of(type.argument(1));
      return new Schema.Entries(raw, of(type.argument(0)), values, Containers.creator(type));
    } else if (raw == Optional.class && !(of(type.argument(0)) instanceof Maybe)) {
      return new Maybe(of(type.argument(0)), Optional.empty(), Optional::of);
    } else if (raw == OptionalInt.class) {
      return new Maybe(Scalar.of(int.class), OptionalInt.empty(), it -> OptionalInt.of((int) it));
    } else if (raw == OptionalLong.class) {
      return new Maybe(
          Scalar.of(long.class), OptionalLong.empty(), it -> OptionalLong.of((long) it));
    } else if (raw == OptionalDouble.class) {
      Schema content = Scalar.of(double.class);
      return new Maybe(content, OptionalDouble.empty(), it -> OptionalDouble.of((double) it));
    }
    String free = "says nothing about the class to read; a free payload is a Map<String, Object>";
    throw UnfitException.ofType(raw, raw == Object.class ? free : "is not a supported JDK class");
  }

  private Schema sealed(JavaType type) {
    Sealed sealed = new Sealed(type.raw(), new HashMap<>(), new HashMap<>());
    known.put(type, sealed);
    addSubtypes(sealed, type);
    return sealed;
  }

  private void addSubtypes(Sealed sealed, JavaType type) {
    Class<?> raw = type.raw();
    boolean hasSubtypes = raw.isSealed() && !raw.isEnum();
    if (!sealed.names().containsKey(raw) && !(hasSubtypes && isAbstract(raw))) {
      var given = JavaFields.values(raw, "dev\\.balsa\\..*\\.SubtypeName", "value").findAny();
      String name = raw == sealed.type() ? null : given.orElse(raw.getSimpleName());
      sealed.names().put(raw, name);
      if (sealed.subtypes().put(name, hasSubtypes ? fields(type) : of(type)) != null) {
        throw UnfitException.ofType(raw, "has the name of another subtype; give it a @SubtypeName");
      } else if (JavaFields.of(raw).stream()
          .anyMatch(it -> JavaFields.namesOf(it).contains(Schema.TYPE))) {
        throw UnfitException.ofType(raw, "has a field of the name " + Schema.TYPE);
      }
    }
    for (Class<?> each : hasSubtypes ? raw.getPermittedSubclasses() : new Class<?>[0]) {
      addSubtypes(sealed, type.specialized(each));
    }
  }

  private static boolean isAbstract(Class<?> type) {
    return Modifier.isAbstract(type.getModifiers());
  }

  private Fields fields(JavaType type) {
    Class<?> raw = type.raw();
    if (raw.getEnclosingClass() != null && !Modifier.isStatic(raw.getModifiers())) {
      throw UnfitException.ofType(raw, "is an inner class that is not static");
    } else if (isAbstract(raw)) {
      String target = Creator.isKotlin(raw) ? " for a JVM target of 17 or later" : "";
      throw UnfitException.ofType(raw, "is abstract, and not sealed" + target);
    }
    var variables = type.variables();
    List<Field> all = ClassNames.of(raw).fields();
    ObjectFactory factory = new ObjectFactory(raw, all);
    Fields fields = new Fields(raw, new ArrayList<>(), new HashMap<>(), new HashMap<>(), factory);
    if (!raw.isSealed()) {
      known.put(type, fields);
    }
    for (Field each : all) {
      try {
        add(fields, each, of(JavaType.of(each.getGenericType(), variables)));
      } catch (UnusableValueException inner) { // it may lie deep in the class of a library
        String place = raw.getSimpleName() + "." + each.getName();
        throw new UnusableValueException("within " + place + ", " + inner.getMessage());
      } catch (RuntimeException e) {
        throw UnfitException.about(each, e);
      }
    }
    return fields;
  }

  private static void add(Fields fields, Field field, Schema schema) {
    Class<?> type = fields.type();
    if (JavaFields.has(field, JSON_ADAPTER)) {
      throw UnfitException.ofType(field.getType(), "has a @JsonAdapter there");
    }
    Method getter = type.isRecord() ? JavaFields.call(() -> type.getMethod(field.getName())) : null;
    JavaFields.opened(getter == null ? field : getter, field.getDeclaringClass());
    Object zero = Array.get(Array.newInstance(field.getType(), 1), 0);
    zero = schema instanceof Maybe maybe ? maybe.empty() : zero;
    String own = JavaFields.namesOf(field).getFirst();
    Slot slot =
        new Slot(fields.slots().size(), own, JsonText.label(own), field, getter, schema, zero);
    fields.slots().add(slot);
    for (String name : JavaFields.namesOf(field)) {
      fields.byStem().put(JavaFields.stem(name), slot);
      if (fields.byName().put(name, slot) != null) {
        throw UnfitException.ofType(type, "has two fields of the name " + name);
      }
    }
    // Jackson's names may be for HTTP or for the store, and a wrong choice would read null.
    boolean named = JavaFields.has(field, JavaFields.SERIALIZED_NAME);
    for (String name :
        JavaFields.jacksonNames(type, field, named ? "Alias" : "Property|Alias|[GS]etter")) {
      if (!slot.equals(fields.byStem().get(JavaFields.stem(name)))) {
        throw new UnfitException(
            "is called %s for Jackson: add Gson's @SerializedName with its stored name, and with"
                + " each alias as an alternate",
            name);
      }
    }
  }
}
