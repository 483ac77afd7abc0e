package dev.balsa.client.json;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the Java field behind a name in JSON. Only that shows a field that a library has left null
 * and then omits. Thread-safe.
 */
final class JavaFields {

  /** A field with one of its stored names. */
  record Named(String name, Field field) {
    Object valueIn(Object owner) {
      try {
        return field.get(owner);
      } catch (IllegalAccessException checkedBefore) {
        throw new IllegalStateException(checkedBefore);
      }
    }
  }

  /** Both go by {@link FieldPath#stem}. */
  private record Members(Map<String, Named> fields, Set<String> getters) {}

  private final Map<Class<?>, Members> classes = new ConcurrentHashMap<>();

  private final Map<Class<?>, Set<String>> constants = new ConcurrentHashMap<>();

  /** Returns the fields that hold the state of an object, those of a superclass first. */
  static List<Field> of(Class<?> type) {
    List<Field> fields =
        type.getSuperclass() == null ? new ArrayList<>() : of(type.getSuperclass());
    Stream.of(type.getDeclaredFields())
        .filter(it -> (it.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .forEach(fields::add);
    return fields;
  }

  /** Returns the name under which a field is stored, and then its former names. */
  static List<String> namesOf(Field field) {
    return GsonAnnotations.find(field, "SerializedName")
        .map(
            it ->
                Stream.concat(
                        Stream.of((String) JacksonNames.valueOf(it, "value")),
                        Stream.of((String[]) JacksonNames.valueOf(it, "alternate")))
                    .toList())
        .orElse(List.of(field.getName()));
  }

  /** Refuses a field of a class that only Jackson's annotations rename. */
  static void requireClearName(Class<?> type, Field field) {
    Set<String> stems = namesOf(field).stream().map(FieldPath::stem).collect(Collectors.toSet());
    JacksonNames.requireClear(
        type, field, stems, GsonAnnotations.find(field, "SerializedName").isPresent());
  }

  /** Returns null if there is no owner, no such field, or no access to it. */
  Named find(Object owner, String name) {
    return owner == null ? null : findIn(owner.getClass(), name);
  }

  Named findIn(Class<?> type, String name) {
    return membersOf(type).fields().get(FieldPath.stem(name));
  }

  /** Whether a property has only a getter, so that its stored value is not meant to be read. */
  boolean isComputed(Object owner, String name) {
    return owner != null
        && find(owner, name) == null
        && membersOf(owner.getClass()).getters().contains(FieldPath.stem(name));
  }

  /** Whether a constant of an enum has this name or alias. */
  boolean declares(Class<?> type, String name) {
    return constants.computeIfAbsent(type, JavaFields::constantsOf).contains(name);
  }

  private static Set<String> constantsOf(Class<?> type) {
    Set<String> names = new HashSet<>();
    for (Field each : type.getFields()) {
      if (each.isEnumConstant()) {
        names.addAll(namesOf(each));
        names.addAll(JacksonNames.of(each));
      }
    }
    return names;
  }

  private Members membersOf(Class<?> type) {
    return classes.computeIfAbsent(type, JavaFields::members);
  }

  private static Members members(Class<?> type) {
    Members members = new Members(new HashMap<>(), new HashSet<>());
    for (Field each : of(type)) {
      if (each.trySetAccessible()) {
        namesOf(each).forEach(it -> members.fields().put(FieldPath.stem(it), new Named(it, each)));
        JacksonNames.of(each)
            .forEach(it -> members.fields().putIfAbsent(FieldPath.stem(it), new Named(it, each)));
      }
    }
    for (Method each : type.getMethods()) {
      if (each.getName().matches("(get|is).+")) {
        members.getters().add(FieldPath.stem(each.getName().replaceFirst("get|is", "")));
      }
    }
    for (String getter : members.getters()) {
      Named behind = members.fields().get("_" + getter);
      if (behind != null) {
        members.fields().putIfAbsent(getter, new Named(behind.name().substring(1), behind.field()));
      }
    }
    return members;
  }
}
