package dev.balsa.comparison.process;

import java.nio.file.Files;
import java.nio.file.Path;

/** Another build of Balsa. */
public final class Checkout {

  private Checkout() {}

  /**
   * Returns the folder of its jars.
   *
   * @throws IllegalArgumentException if it has not been built
   */
  public static Path libraries(Path checkout) {
    Path libraries = checkout.resolve("server/target/launch/lib");
    if (checkout.toString().isEmpty() || !Files.isDirectory(libraries)) {
      throw new IllegalArgumentException("'" + checkout + "' is not a built checkout");
    }
    return libraries;
  }
}
