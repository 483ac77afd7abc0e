package dev.balsa.spring.test;

import java.util.Optional;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * The server settings of a test. Tests with equal settings share an application context, and so a
 * server.
 */
record AskedServer(int members, boolean ports) {

  private static final String SERVER = "dev.balsa.embedded.EmbeddedBalsa";

  /** Referenced by name, because the starter does not depend on the test kit. */
  private static final String BALSA_TEST = "dev.balsa.testkit.BalsaTest";

  /**
   * Finds {@link WithBalsa} in all places where Spring finds {@code @SpringBootTest}: also on other
   * annotations, superclasses, interfaces and, for a nested class, the enclosing classes.
   */
  static Optional<AskedServer> by(Class<?> test) {
    WithBalsa found = TestContextAnnotationUtils.findMergedAnnotation(test, WithBalsa.class);
    if (found == null) {
      return Optional.empty();
    }
    if (!ClassUtils.isPresent(SERVER, AskedServer.class.getClassLoader())) {
      throw new IllegalStateException(
          "@WithBalsa requires dev.balsa:balsa-server as a test dependency");
    }
    return Optional.of(new AskedServer(found.members(), found.ports()));
  }

  /**
   * Whether the test has servers from {@code @BalsaTest}, which the application cannot use: they
   * start and end with each test, while the application context lives longer. JUnit applies the
   * annotation to nested classes, too.
   */
  static boolean isForTheTestAlone(Class<?> test) {
    for (Class<?> each = test; each != null; each = each.getEnclosingClass()) {
      if (MergedAnnotations.from(each, SearchStrategy.TYPE_HIERARCHY).isPresent(BALSA_TEST)) {
        return true;
      }
    }
    return false;
  }
}
