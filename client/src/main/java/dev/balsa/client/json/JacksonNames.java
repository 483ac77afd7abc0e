package dev.balsa.client.json;

import dev.balsa.client.json.RecordFormat.UnfitException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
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

  private static final Pattern ACCESSOR = Pattern.compile("(?:get|is|set|with)(.+)");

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

  /** Returns whether Jackson may read a name, which no field has, into a field of a class. */
  static BiPredicate<String, Field> readInto(Class<?> type) {
    List<AnnotatedElement> members =
        Stream.concat(Stream.of(type), buildersOf(type))
            .flatMap(JacksonNames::hierarchyOf)
            .flatMap(JacksonNames::membersOf)
            .toList();
    if (members.stream()
        .flatMap(it -> Stream.of(it.getAnnotations()))
        .anyMatch(JacksonNames::hidesNames)) {
      return (_, _) -> true;
    }
    Set<String> ignored =
        members.stream()
            .flatMap(
                it ->
                    it instanceof Field field && isIgnored(it) ? Stream.of(field) : Stream.empty())
            .map(field -> FieldPath.stem(field.getName()))
            .collect(Collectors.toSet());
    Set<String> stems =
        members.stream()
            .filter(it -> !isIgnored(it))
            .flatMap(JacksonNames::inputsOf)
            .map(FieldPath::stem)
            .filter(stem -> !ignored.contains(stem))
            .collect(Collectors.toSet());
    boolean takesAny = has(members.stream(), "AnyGetter|AnySetter");
    boolean unwraps = has(members.stream(), "Unwrapped");
    return (name, field) ->
        stems.contains(FieldPath.stem(name))
            || (takesAny && Map.class.isAssignableFrom(field.getType()))
            || (unwraps && has(fieldAndAccessors(type, field), "Unwrapped"));
  }

  /** Returns the names that Jackson reads through a member. */
  private static Stream<String> inputsOf(AnnotatedElement member) {
    Stream<String> given = names(Stream.of(member), NAMING);
    if (!(member instanceof Method method)) {
      return given;
    }
    Matcher accessor = ACCESSOR.matcher(method.getName());
    Stream<String> implied = accessor.matches() ? Stream.of(accessor.group(1)) : Stream.empty();
    return takesInput(method) ? Stream.concat(given, implied) : Stream.empty();
  }

  /** Jackson also fills what a getter returns. Other getters may only compute a value. */
  private static boolean takesInput(Method method) {
    Class<?> result = method.getReturnType();
    return isSetter(method)
        || (method.getParameterCount() == 0
            && (hasSetter(method)
                || Collection.class.isAssignableFrom(result)
                || Map.class.isAssignableFrom(result)));
  }

  private static boolean isIgnored(AnnotatedElement member) {
    return has(Stream.of(member), "Ignore")
        || (member instanceof Field field && Modifier.isTransient(field.getModifiers()));
  }

  /** Whether an annotation renames or wraps fields in a way that only Jackson can tell. */
  private static boolean hidesNames(Annotation annotation) {
    return switch (kindOf(annotation)) {
      case "Naming" ->
          !KEEPS_STEM.matcher(((Class<?>) valueOf(annotation, "value")).getName()).matches();
      case "TypeInfo" -> valueOf(annotation, "include").toString().equals("WRAPPER_OBJECT");
      default -> has(Stream.of(annotation.annotationType()), NAMING + "|Naming|Unwrapped");
    };
  }

  private static boolean isSetter(Method method) {
    return method.getParameterCount() == 1 && !method.getName().matches("(get|is).*");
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

  private static boolean has(Stream<? extends AnnotatedElement> members, String kinds) {
    return annotations(members, kinds).findAny().isPresent();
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
