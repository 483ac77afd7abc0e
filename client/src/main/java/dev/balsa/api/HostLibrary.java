package dev.balsa.api;

import com.google.gson.ToNumberPolicy;
import java.util.function.Supplier;

/**
 * A library whose version the application chooses. For Balsa's own packages.
 *
 * <p>A fat jar keeps no versions, so the check links a part that the oldest supported one added.
 *
 * @param probe uses that part; a lambda, because a method reference would link too early
 */
public record HostLibrary(String group, String artifact, String oldest, Supplier<?> probe) {

  /** An older one writes null for a local record. */
  public static final HostLibrary GSON =
      new HostLibrary("com.google.code.gson", "gson", "2.8.9", () -> ToNumberPolicy.DOUBLE);

  /**
   * Checks the version on the class path.
   *
   * @throws IllegalStateException with the lines for Maven and Gradle that correct it
   */
  public void require() {
    try {
      var unused = probe.get();
    } catch (LinkageError e) {
      throw new IllegalStateException(
          """
          the %1$s:%2$s on the class path is missing or too old: %4$s
          Choose version %3$s or newer. In Maven:
            <dependencyManagement><dependencies><dependency>
              <groupId>%1$s</groupId><artifactId>%2$s</artifactId><version>%3$s</version>
            </dependency></dependencies></dependencyManagement>
          In Gradle:
            implementation("%1$s:%2$s:%3$s!!")"""
              .formatted(group, artifact, oldest, e),
          e);
    }
  }
}
