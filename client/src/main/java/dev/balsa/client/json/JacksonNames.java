package dev.balsa.client.json;

import dev.balsa.client.json.RecordFormat.UnfitException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads what Jackson's annotations say about the names of fields, without depending on Jackson.
 *
 * <p>They may be meant for HTTP or for the store, and a wrong choice would read a stored value as
 * null. So Balsa's own format refuses a field that only they rename. Where it is unknown which
 * field a name belongs to, it refuses the stored objects that have the name; see {@link
 * JacksonInputs}.
 */
final class JacksonNames {

  private static final Pattern ANNOTATION =
      Pattern.compile("(?:com\\.fasterxml|tools)\\.jackson\\..*\\.Json(\\w+)");

  /** The kinds of annotations whose value is a name. */
  static final String NAMING = "Property|Alias|Getter|Setter";

  private JacksonNames() {}

  /** Returns the names and aliases that annotations on the field itself give it. */
  static List<String> of(Field field) {
    return names(Stream.of(field), "Property|Alias").toList();
  }

  /**
   * Throws if Jackson gives a field a name that Balsa's format does not know.
   *
   * @param stems those of the field's stored name and its aliases
   * @param named whether Gson's annotation says which name is stored, though not which ones were
   */
  static void requireClear(Class<?> type, Field field, Set<String> stems, boolean named) {
    List<String> others =
        names(fieldAndAccessors(type, field), named ? "Alias" : NAMING)
            .filter(name -> !stems.contains(FieldPath.stem(name)))
            .toList();
    if (!others.isEmpty()) {
      throw new UnfitException(
          "is called "
              + others.getFirst()
              + " for Jackson: add Gson's @SerializedName with its stored name, and with each"
              + " alias as an alternate");
    }
  }

  static Stream<AnnotatedElement> fieldAndAccessors(Class<?> type, Field field) {
    String accessors = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
    return Stream.concat(
        Stream.of(field),
        hierarchyOf(type)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .filter(method -> method.getName().matches(accessors)));
  }

  static Stream<Class<?>> hierarchyOf(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.<Class<?>>concat(
                Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(JacksonNames::hierarchyOf));
  }

  static Stream<String> names(Stream<? extends AnnotatedElement> members, String kinds) {
    return annotations(members, kinds)
        .map(it -> valueOf(it, "value"))
        .flatMap(it -> it instanceof String[] all ? Stream.of(all) : Stream.of((String) it))
        .filter(name -> !name.isEmpty());
  }

  static boolean has(Stream<? extends AnnotatedElement> members, String kinds) {
    return annotations(members, kinds).findAny().isPresent();
  }

  static Stream<Annotation> annotations(Stream<? extends AnnotatedElement> members, String kinds) {
    return members
        .flatMap(member -> Stream.of(member.getAnnotations()))
        .filter(each -> kindOf(each).matches(kinds));
  }

  /** Returns what follows "Json" in the name of one of Jackson's annotations; empty for others. */
  static String kindOf(Annotation annotation) {
    Matcher name = ANNOTATION.matcher(annotation.annotationType().getName());
    return name.matches() ? name.group(1) : "";
  }

  static Object valueOf(Annotation annotation, String element) {
    try {
      return annotation.annotationType().getMethod(element).invoke(annotation);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
