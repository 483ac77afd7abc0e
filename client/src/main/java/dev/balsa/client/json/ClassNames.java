package dev.balsa.client.json;

import static dev.balsa.client.json.JavaFields.JACKSON;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The fields or constants of a class, by the names and aliases that Gson or Jackson may give them.
 *
 * @param key the field with {@code ListKey}; null if there is none
 * @param isOpaque whether its fields say nothing about the equality of its objects
 * @param jacksonFills whether Jackson may read a name that no field has into a field
 */
record ClassNames(
    List<Field> fields,
    Map<String, Field> byName,
    Field key,
    boolean isOpaque,
    BiPredicate<String, Field> jacksonFills) {

  /** The classes of these libraries have fields for caches and factories. */
  private static final String LIBRARY =
      ".* (com\\.google\\.(gson|protobuf)|\\S+\\.jackson\\.databind|org\\.joda)\\..*";

  private static final ClassValue<ClassNames> ALL =
      new ClassValue<>() {
        @Override
        protected ClassNames computeValue(Class<?> type) {
          return read(type);
        }
      };

  static ClassNames of(Class<?> type) {
    return ALL.get(type);
  }

  private static ClassNames read(Class<?> type) {
    List<Field> fields =
        type.isEnum()
            ? Stream.of(type.getFields()).filter(Field::isEnumConstant).toList()
            : JavaFields.of(type);
    List<Creator> creators = type.isEnum() ? List.of() : Creator.allOf(type, fields);
    Map<String, Field> byName = new HashMap<>();
    for (Field each : fields.stream().filter(Field::trySetAccessible).toList()) {
      var parameters =
          creators.stream().flatMap(it -> it.parameterOf(fields.indexOf(each))).toList();
      List<String> names = new ArrayList<>(JavaFields.jacksonNames(type, each, "Property"));
      names.addAll(JavaFields.jacksonNames(parameters.stream(), "Property"));
      if (names.isEmpty() || JavaFields.has(each, JavaFields.SERIALIZED_NAME)) {
        names.addAll(JavaFields.namesOf(each));
      }
      names.addAll(JavaFields.jacksonNames(type, each, "Alias"));
      names.addAll(JavaFields.jacksonNames(parameters.stream(), "Alias"));
      names.forEach(name -> byName.put(name, each));
      names.forEach(name -> byName.putIfAbsent(JavaFields.stem(name), each));
    }
    Stream<Field> keys =
        fields.stream().filter(it -> JavaFields.has(it, "dev\\.balsa\\..*\\.ListKey"));
    boolean isOpaque =
        JavaFields.isOfJdk(type) || String.valueOf(type.getSuperclass()).matches(LIBRARY);
    Field key = keys.reduce(ClassNames::refuseKey).orElse(null);
    return new ClassNames(fields, byName, key, isOpaque, fills(type, fields));
  }

  private static BiPredicate<String, Field> fills(Class<?> type, List<Field> fields) {
    List<AnnotatedElement> inputs = new ArrayList<>(fields);
    for (Method each :
        JavaFields.methodsOf(type).filter(it -> it.getParameterCount() > 0).toList()) {
      inputs.add(each);
      inputs.addAll(List.of(each.getParameters()));
    }
    List<String> names = JavaFields.jacksonNames(inputs.stream(), "Property|Alias|Setter");
    boolean takesAny = inputs.stream().anyMatch(it -> JavaFields.has(it, JACKSON + "AnySetter"));
    var unwrapped =
        fields.stream().filter(it -> JavaFields.has(it, JACKSON + "Unwrapped")).toList();
    return (name, field) ->
        names.contains(name)
            || unwrapped.contains(field)
            || (takesAny && Map.class.isAssignableFrom(field.getType()))
            || (field.getType() == boolean.class && field.getName().equalsIgnoreCase("is" + name));
  }

  private static Field refuseKey(Field first, Field second) {
    throw UnfitException.about(second, new UnfitException("is a second @ListKey; combine them"));
  }

  /** Returns the field of a name in any spelling; null if there is none. */
  Field find(String name) {
    Field field = byName.get(name);
    return field != null ? field : byName.get(JavaFields.stem(name));
  }

  /** Also finds a field by its name in Java, which only Jackson replaces. */
  Field findWritten(String name) {
    Field field = find(name);
    return field != null
        ? field
        : fields.stream()
            .filter(it -> it.getName().equals(name) && it.trySetAccessible())
            .findAny()
            .orElse(null);
  }

  /** Refuses a record that has fields, but none of this class. An update would destroy it. */
  void requireOwn(Json record) {
    if (record.isObject()
        && record.isSet()
        && !fields.isEmpty()
        && record.children.stream().allMatch(it -> find(it.name()) == null)) {
      throw UnfitException.at("", "has fields, but none of its class. Is it another map's record?");
    }
  }

  /** Returns the constant of this name, alias or {@code toString}; null if the enum has none. */
  static Object constant(Enum<?> any, String text) {
    Field field = of(any.getDeclaringClass()).find(text);
    Stream<?> all = Stream.of(any.getDeclaringClass().getEnumConstants());
    return field != null
        ? JavaFields.call(() -> field.get(null))
        : all.filter(it -> text.equals(it.toString())).findAny().orElse(null);
  }
}
