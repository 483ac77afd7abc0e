package dev.balsa.client.json;

import dev.balsa.client.json.RecordFormat.UnfitException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads what Jackson's annotations say about the names of fields, without depending on Jackson.
 *
 * <p>Balsa's own format refuses a field that only they rename. They may be meant for HTTP or for
 * the store, and a wrong choice would read a stored value as null.
 */
final class JacksonNames {

  /** The naming strategies that keep a name's {@link FieldPath#stem}. */
  private static final Pattern KEEPS_STEM =
      Pattern.compile(
          "(com\\.fasterxml|tools)\\.jackson\\.databind\\.PropertyNamingStrateg(y|ies)"
              + "(\\$((Lower|Upper)Camel|(Upper)?Snake|Lower|Kebab)CaseStrategy)?");

  private JacksonNames() {}

  /** Returns the names and aliases that annotations on the field itself give it. */
  static List<String> of(Field field) {
    return names(Stream.of(field), "Property|Alias").toList();
  }

  /**
   * Throws if Jackson would read or write a field under a name that Balsa's format does not know.
   *
   * @param own the stems of the field's stored name and its aliases
   * @param all the stems of all names of the class's fields, in Java and in the store
   * @param named whether Gson's annotation says which name is stored
   */
  static void requireClear(
      Class<?> type, Field field, Set<String> own, Set<String> all, boolean named) {
    List<Parameter> parameters = parametersOf(type).filter(it -> sets(it, field, own)).toList();
    List<AnnotatedElement> members =
        Stream.concat(fieldAndAccessors(type, field), parameters.stream()).toList();
    refuseOthers(names(members.stream(), "Alias"), own, "is called ");
    if (named) {
      return;
    }
    refuseOthers(names(members.stream(), "Property|Getter|Setter"), own, "is called ");
    if (names(parameters.stream(), "Property").findAny().isEmpty()) {
      // Class files rarely have the names of parameters, so these may set any field.
      Stream<Parameter> unknown =
          parametersOf(type).filter(it -> !all.contains(FieldPath.stem(it.getName())));
      refuseOthers(names(unknown, "Property"), all, "may be called ");
    }
    if (annotations(members.stream(), "Unwrapped|AnyGetter|AnySetter").findAny().isPresent()) {
      throw refusal("is unwrapped");
    }
    if (annotations(hierarchyOf(type), "Naming")
        .anyMatch(it -> !KEEPS_STEM.matcher(((Class<?>) valueOf(it)).getName()).matches())) {
      throw refusal("is named by a @JsonNaming");
    }
  }

  private static void refuseOthers(Stream<String> names, Set<String> stems, String verb) {
    List<String> others = names.filter(name -> !stems.contains(FieldPath.stem(name))).toList();
    if (!others.isEmpty()) {
      throw refusal(verb + others.getFirst());
    }
  }

  private static UnfitException refusal(String what) {
    return new UnfitException(
        what
            + " for Jackson: use a Jackson codec, or add Gson's @SerializedName with the stored"
            + " name, and with each alias as an alternate");
  }

  private static Stream<AnnotatedElement> fieldAndAccessors(Class<?> type, Field field) {
    String accessors = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
    return Stream.concat(
        Stream.of(field),
        hierarchyOf(type)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .filter(method -> method.getName().matches(accessors)));
  }

  private static Stream<Class<?>> hierarchyOf(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.<Class<?>>concat(
                Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(JacksonNames::hierarchyOf));
  }

  /** Returns the parameters of the constructors and of the factories that Jackson calls. */
  private static Stream<Parameter> parametersOf(Class<?> type) {
    return Stream.<Executable>concat(
            Stream.of(type.getDeclaredConstructors()),
            Stream.of(type.getDeclaredMethods())
                .filter(it -> annotations(Stream.of(it), "Creator").findAny().isPresent()))
        .flatMap(creator -> Stream.of(creator.getParameters()));
  }

  private static boolean sets(Parameter parameter, Field field, Set<String> stems) {
    return parameter.getName().equals(field.getName())
        || names(Stream.of(parameter), "Property").map(FieldPath::stem).anyMatch(stems::contains);
  }

  private static Stream<String> names(Stream<? extends AnnotatedElement> members, String kinds) {
    return annotations(members, kinds)
        .map(JacksonNames::valueOf)
        .flatMap(it -> it instanceof String[] all ? Stream.of(all) : Stream.of((String) it))
        .filter(name -> !name.isEmpty());
  }

  private static Stream<Annotation> annotations(
      Stream<? extends AnnotatedElement> members, String kinds) {
    String name = "(com\\.fasterxml|tools)\\.jackson\\..*\\.Json(" + kinds + ")";
    return members
        .flatMap(member -> Stream.of(member.getAnnotations()))
        .filter(each -> each.annotationType().getName().matches(name));
  }

  private static Object valueOf(Annotation annotation) {
    try {
      return annotation.annotationType().getMethod("value").invoke(annotation);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
