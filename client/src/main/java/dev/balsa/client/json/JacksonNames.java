package dev.balsa.client.json;

import dev.balsa.client.json.RecordFormat.UnfitException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads what Jackson's annotations say about the names of fields, without depending on Jackson.
 *
 * <p>They may be meant for HTTP or for the store, and a wrong choice would read a stored value as
 * null. So Balsa's own format refuses a field that only they rename. Where it is unknown which
 * field a name belongs to, it refuses the stored objects that have the name.
 */
final class JacksonNames {

  /** The naming strategies that keep a name's {@link FieldPath#stem}. */
  private static final Pattern KEEPS_STEM =
      Pattern.compile(
          "(com\\.fasterxml|tools)\\.jackson\\.databind\\.PropertyNamingStrateg(y|ies)"
              + "(\\$((Lower|Upper)Camel|(Upper)?Snake|Lower|Kebab)CaseStrategy)?");

  private static final Pattern ANNOTATION =
      Pattern.compile("(?:com\\.fasterxml|tools)\\.jackson\\..*\\.Json(\\w+)");

  /** The kinds of annotations whose value is a name. */
  private static final String NAMING = "Property|Alias|Getter|Setter";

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

  /** Returns whether Jackson may read a name into a class, whatever its fields are called. */
  static Predicate<String> readInto(Class<?> type) {
    List<Class<?>> classes =
        Stream.concat(Stream.of(type), buildersOf(type))
            .flatMap(JacksonNames::hierarchyOf)
            .toList();
    List<AnnotatedElement> members = classes.stream().flatMap(JacksonNames::membersOf).toList();
    if (annotations(members.stream(), "Unwrapped|AnyGetter|AnySetter").findAny().isPresent()
        || members.stream()
            .flatMap(it -> Stream.of(it.getAnnotations()))
            .anyMatch(JacksonNames::hidesNames)) {
      return _ -> true;
    }
    // A method without a parameter may only compute a value, which is written but not read.
    Stream<String> annotated =
        names(
            members.stream()
                .filter(
                    it ->
                        !(it instanceof Method getter)
                            || getter.getParameterCount() > 0
                            || hasSetter(getter)),
            NAMING);
    Stream<String> setters =
        members.stream()
            .flatMap(
                it ->
                    it instanceof Method each && isSetter(each) ? Stream.of(each) : Stream.empty())
            .map(setter -> setter.getName().substring("set".length()));
    Set<String> stems =
        Stream.concat(annotated, setters).map(FieldPath::stem).collect(Collectors.toSet());
    return name -> stems.contains(FieldPath.stem(name));
  }

  /** Whether an annotation renames or wraps fields in a way that only Jackson can tell. */
  private static boolean hidesNames(Annotation annotation) {
    return switch (kindOf(annotation)) {
      case "Naming" ->
          !KEEPS_STEM.matcher(((Class<?>) valueOf(annotation, "value")).getName()).matches();
      case "TypeInfo" -> valueOf(annotation, "include").toString().equals("WRAPPER_OBJECT");
      default ->
          annotations(Stream.of(annotation.annotationType()), NAMING + "|Naming|Unwrapped")
              .findAny()
              .isPresent();
    };
  }

  private static boolean isSetter(Method method) {
    return method.getName().matches("set.+") && method.getParameterCount() == 1;
  }

  private static boolean hasSetter(Method getter) {
    String name = getter.getName().replaceFirst("^(get|is)", "set");
    return Stream.of(getter.getDeclaringClass().getDeclaredMethods())
        .anyMatch(it -> isSetter(it) && it.getName().equals(name));
  }

  private static Stream<Class<?>> buildersOf(Class<?> type) {
    return annotations(Stream.of(type), "Deserialize").map(it -> (Class<?>) valueOf(it, "builder"));
  }

  /** Returns a class with its fields, its methods, and all their parameters. */
  private static Stream<AnnotatedElement> membersOf(Class<?> type) {
    List<Executable> calls =
        Stream.<Executable>concat(
                Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
            .toList();
    return Stream.of(
            Stream.of(type),
            Stream.of(type.getDeclaredFields()),
            calls.stream(),
            calls.stream().flatMap(it -> Stream.of(it.getParameters())))
        .flatMap(Function.identity());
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

  private static Stream<String> names(Stream<? extends AnnotatedElement> members, String kinds) {
    return annotations(members, kinds)
        .map(it -> valueOf(it, "value"))
        .flatMap(it -> it instanceof String[] all ? Stream.of(all) : Stream.of((String) it))
        .filter(name -> !name.isEmpty());
  }

  private static Stream<Annotation> annotations(
      Stream<? extends AnnotatedElement> members, String kinds) {
    return members
        .flatMap(member -> Stream.of(member.getAnnotations()))
        .filter(each -> kindOf(each).matches(kinds));
  }

  /** Returns what follows "Json" in the name of one of Jackson's annotations; empty for others. */
  private static String kindOf(Annotation annotation) {
    Matcher name = ANNOTATION.matcher(annotation.annotationType().getName());
    return name.matches() ? name.group(1) : "";
  }

  private static Object valueOf(Annotation annotation, String element) {
    try {
      return annotation.annotationType().getMethod(element).invoke(annotation);
    } catch (ReflectiveOperationException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
