package dev.balsa.client.json;

import static dev.balsa.client.json.JacksonNames.NAMING;
import static dev.balsa.client.json.JacksonNames.has;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that Jackson reads into a class through setters, creators and the like, which do not
 * say which field they fill. Immutable.
 */
final class JacksonInputs {

  /** The naming strategies that keep a name's {@link FieldPath#stem}. */
  private static final Pattern KEEPS_STEM =
      Pattern.compile(
          "(com\\.fasterxml|tools)\\.jackson\\.databind\\.PropertyNamingStrateg(y|ies)"
              + "(\\$((Lower|Upper)Camel|(Upper)?Snake|Lower|Kebab)CaseStrategy)?");

  private static final Set<Class<?>> WRAPPERS =
      Set.of(Object.class, Optional.class, AtomicReference.class);

  /** The stems of the names that may fill any field. */
  private final Set<String> stems = new HashSet<>();

  /** Those of the getters whose collection or map Jackson fills. */
  private final Set<String> containerStems = new HashSet<>();

  /** The fields that any name may fill. */
  private final Set<Field> open = new HashSet<>();

  JacksonInputs(Class<?> type, List<Field> fields) {
    List<Class<?>> builders =
        JacksonNames.annotations(Stream.of(type), "Deserialize")
            .flatMap(it -> JacksonNames.hierarchyOf((Class<?>) JacksonNames.valueOf(it, "builder")))
            .toList();
    List<AnnotatedElement> members =
        Stream.concat(JacksonNames.hierarchyOf(type), builders.stream())
            .flatMap(JacksonInputs::membersOf)
            .filter(it -> !has(Stream.of(it), "Ignore"))
            .toList();
    for (AnnotatedElement each : members) {
      if (each instanceof Method method) {
        if (method.getParameterCount() > 0 || hasSetter(method, members)) {
          addNamesOf(method);
        }
        add(method, builders.contains(method.getDeclaringClass()) ? "set|with" : "set");
      } else {
        addNamesOf(each);
      }
      if (Stream.of(each.getAnnotations()).anyMatch(JacksonInputs::hidesNames)) {
        open.addAll(fields);
      }
    }
    if (has(members.stream(), "AnyGetter|AnySetter")) {
      open(fields, it -> Map.class.isAssignableFrom(it.getType()));
    }
    if (has(members.stream(), "Unwrapped")) {
      open(fields, it -> has(JacksonNames.fieldAndAccessors(type, it), "Unwrapped"));
    }
  }

  /** Whether Jackson may read a name, which no field has, into a field. */
  boolean mayFill(String name, Field field) {
    String stem = FieldPath.stem(name);
    return open.contains(field)
        || stems.contains(stem)
        || (containerStems.contains(stem) && mayHoldContainer(field.getType(), new HashSet<>()));
  }

  /** Opens the fields that match, or all if it is unknown which one is meant. */
  private void open(List<Field> fields, Predicate<Field> meant) {
    List<Field> found = fields.stream().filter(meant).toList();
    open.addAll(found.isEmpty() ? fields : found);
  }

  private void addNamesOf(AnnotatedElement member) {
    namesOf(member).forEach(stems::add);
  }

  private static Stream<String> namesOf(AnnotatedElement member) {
    return JacksonNames.names(Stream.of(member), NAMING).map(FieldPath::stem);
  }

  /** Most getters do not count, because they may only compute a value. */
  private void add(Method method, String setterPrefixes) {
    if (Modifier.isStatic(method.getModifiers()) || method.getDeclaringClass().isRecord()) {
      return;
    }
    String name = method.getName();
    if (method.getParameterCount() == 1 && name.matches("(" + setterPrefixes + ").+")) {
      stems.add(FieldPath.stem(name.replaceFirst(setterPrefixes, "")));
    } else if (method.getParameterCount() == 0
        && (name.matches("get.+") || has(Stream.of(method), NAMING))
        && isContainer(method.getReturnType())) {
      containerStems.add(FieldPath.stem(name.replaceFirst("^get", "")));
      namesOf(method).forEach(containerStems::add);
    }
  }

  private static boolean hasSetter(Method getter, List<AnnotatedElement> members) {
    String name = getter.getName().replaceFirst("^(get|is)", "set");
    return members.stream()
        .anyMatch(
            it ->
                it instanceof Method each
                    && each.getParameterCount() == 1
                    && each.getName().equals(name));
  }

  private static boolean isContainer(Class<?> type) {
    return Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
  }

  /** A getter may also return a collection from inside a field. */
  private static boolean mayHoldContainer(Class<?> type, Set<Class<?>> seen) {
    if (type.isArray()) {
      return mayHoldContainer(type.componentType(), seen);
    } else if (type.isPrimitive() || type.isEnum() || !seen.add(type)) {
      return false;
    } else if (type.getName().startsWith("java.")) {
      return isContainer(type) || type.isInterface() || WRAPPERS.contains(type);
    }
    return isContainer(type)
        || !Modifier.isFinal(type.getModifiers()) // a subclass may have one
        || JacksonNames.hierarchyOf(type)
            .flatMap(it -> Stream.of(it.getDeclaredFields()))
            .anyMatch(
                it ->
                    !Modifier.isStatic(it.getModifiers()) && mayHoldContainer(it.getType(), seen));
  }

  /** Whether an annotation renames or wraps fields in a way that only Jackson can tell. */
  private static boolean hidesNames(Annotation annotation) {
    return switch (JacksonNames.kindOf(annotation)) {
      case "Naming" -> {
        Class<?> strategy = (Class<?>) JacksonNames.valueOf(annotation, "value");
        yield !KEEPS_STEM.matcher(strategy.getName()).matches();
      }
      case "TypeInfo" ->
          JacksonNames.valueOf(annotation, "include").toString().equals("WRAPPER_OBJECT");
      default -> has(Stream.of(annotation.annotationType()), NAMING + "|Naming|Unwrapped");
    };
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
}
