package dev.balsa.client.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Reflection on the application's classes. Annotations are found by a pattern of their name,
 * because an application may lack their library, and the test kit relocates the client's Gson.
 */
final class JavaFields {

  static final String GSON = "com\\.google\\.gson\\.";
  static final String JACKSON = "(com\\.fasterxml|tools)\\.jackson\\..*\\.Json";
  static final String SERIALIZED_NAME = GSON + "annotations\\.SerializedName";

  interface Reflection<T> {
    T call() throws ReflectiveOperationException;
  }

  private JavaFields() {}

  /** Returns the fields that hold the state of an object, those of a superclass first. */
  static List<Field> of(Class<?> type) {
    List<Field> fields = isOfJdk(type) ? new ArrayList<>() : of(type.getSuperclass());
    Stream.of(isOfJdk(type) ? new Field[0] : type.getDeclaredFields())
        .filter(it -> (it.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
        .filter(it -> !it.isSynthetic() && !isLazy(it))
        .forEach(fields::add);
    return fields;
  }

  /** Whether it only remembers a property of Kotlin that is declared {@code by lazy}. */
  static boolean isLazy(Field field) {
    return field.getType().getName().equals("kotlin.Lazy") && field.getName().contains("$");
  }

  static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null
        || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
  }

  /** Returns the name under which a field or constant is stored, and then its former names. */
  static List<String> namesOf(Field field) {
    Stream<String> former = values(field, SERIALIZED_NAME, "alternate");
    List<String> all = Stream.concat(values(field, SERIALIZED_NAME, "value"), former).toList();
    return all.isEmpty() ? List.of(field.getName()) : all;
  }

  /** Returns the names that Jackson's annotations of these kinds give a field or its accessors. */
  static List<String> jacksonNames(Class<?> type, Field field, String kinds) {
    String accessors = "(?i)(get|is|set)?\\Q" + field.getName();
    Stream<Method> methods = methodsOf(type).filter(it -> it.getName().matches(accessors));
    return jacksonNames(Stream.concat(Stream.of(field), methods), kinds);
  }

  static List<String> jacksonNames(Stream<? extends AnnotatedElement> members, String kinds) {
    String pattern = JACKSON + "(" + kinds + ")";
    return members.flatMap(it -> values(it, pattern, "value")).filter(it -> !it.isEmpty()).toList();
  }

  static Stream<Method> methodsOf(Class<?> type) {
    return hierarchyOf(type).flatMap(it -> Stream.of(it.getDeclaredMethods()));
  }

  static Stream<Class<?>> hierarchyOf(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), parents.flatMap(JavaFields::hierarchyOf));
  }

  /**
   * Returns what names have in common that differ only in letter case, underscores or dashes. No
   * naming style adds a leading underscore, so {@code _id} is not {@code id}.
   */
  static String stem(String name) {
    return (name.startsWith("_") ? "_" : "")
        + name.replace("_", "").replace("-", "").toLowerCase(Locale.ROOT);
  }

  static boolean has(AnnotatedElement element, String pattern) {
    return annotations(element, pattern).findAny().isPresent();
  }

  static Stream<String> values(AnnotatedElement element, String pattern, String attribute) {
    return annotations(element, pattern)
        .map(it -> call(() -> it.annotationType().getMethod(attribute).invoke(it)))
        .flatMap(it -> it instanceof String[] all ? Stream.of(all) : Stream.of((String) it));
  }

  private static Stream<Annotation> annotations(AnnotatedElement element, String pattern) {
    return Stream.of(element.getAnnotations())
        .filter(it -> it.annotationType().getName().matches(pattern));
  }

  static <T extends AccessibleObject> T opened(T member, Class<?> type) {
    if (!member.trySetAccessible()) {
      String reason = "is not accessible: add \"opens %s to balsa.client;\" to %s";
      throw new UnfitException(reason, type.getPackageName(), type.getModule());
    }
    return member;
  }

  /** Runs reflection whose access was checked before. */
  static <T> T call(Reflection<T> reflection) {
    try {
      return reflection.call();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e.getCause() == null ? e : e.getCause());
    }
  }
}
