package dev.balsa.programs;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Finds installed programs that Balsa does not provide, such as etcd. */
public final class OnPath {
  private OnPath() {}

  /** The program that a shell would start for this name. */
  public static Optional<Path> find(String name) {
    String path = System.getenv("PATH");
    return path == null
        ? Optional.empty()
        : Arrays.stream(path.split(File.pathSeparator, -1))
            .map(directory -> Path.of(directory, name))
            .filter(Files::isExecutable)
            .findFirst();
  }

  /** Skips the calling test unless all programs are installed. */
  public static void assume(String... programs) {
    for (String program : programs) {
      if (find(program)
          .isEmpty()) { // callers without JUnit only run where the programs are installed
        Assumptions.abort(
            program + " is not on the PATH: skipped (Debian: etcd-server, etcd-client)");
      }
    }
  }
}
