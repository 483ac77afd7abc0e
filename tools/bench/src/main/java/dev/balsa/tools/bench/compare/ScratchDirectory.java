package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The servers' data directory for one measurement; deleted on close. */
public record ScratchDirectory(Path path) implements AutoCloseable {

  /** Creates one in a parent directory, which is created if missing and is not deleted. */
  public static ScratchDirectory in(Path parent) throws IOException {
    Files.createDirectories(parent);
    return new ScratchDirectory(Files.createTempDirectory(parent.toAbsolutePath(), "bench-"));
  }

  @Override
  public void close() throws IOException {
    try (Stream<Path> files = Files.walk(path)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
