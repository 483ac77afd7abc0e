package dev.balsa.client.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds Gson's annotations by name. The test kit relocates every class literal of Gson, and every
 * string that begins with its package, while the application's classes keep the original.
 */
final class GsonAnnotations {

  private GsonAnnotations() {}

  static Optional<Annotation> find(AnnotatedElement element, String simpleName) {
    String pattern = "com\\.google\\.gson\\.annotations\\." + simpleName;
    return Stream.of(element.getAnnotations())
        .filter(each -> each.annotationType().getName().matches(pattern))
        .findAny();
  }
}
