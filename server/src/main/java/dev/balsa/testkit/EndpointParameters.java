package dev.balsa.testkit;

import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Finds parameters annotated with {@link BalsaTest.Endpoints}. */
final class EndpointParameters {

  private EndpointParameters() {}

  /**
   * Whether this parameter is annotated.
   *
   * @throws IllegalArgumentException if the annotated parameter is not a list
   */
  static boolean isOne(Parameter parameter) {
    if (!parameter.isAnnotationPresent(BalsaTest.Endpoints.class)) {
      return false;
    }
    if (parameter.getType() != List.class) {
      throw new IllegalArgumentException("@Endpoints requires a List<String>, not " + parameter);
    }
    return true;
  }

  /** Whether a test class, one of its superclasses or an enclosing class has such a parameter. */
  static boolean isAnyIn(Class<?> testClass) {
    if (testClass == null) {
      return false;
    }
    Stream<Executable> code =
        Stream.concat(
            Arrays.stream(testClass.getDeclaredMethods()),
            Arrays.stream(testClass.getDeclaredConstructors()));
    return code.flatMap(each -> Arrays.stream(each.getParameters()))
            .anyMatch(EndpointParameters::isOne)
        || isAnyIn(testClass.getSuperclass())
        || isAnyIn(testClass.getEnclosingClass());
  }
}
