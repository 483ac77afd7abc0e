package dev.balsa.comparison.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The logs and data of one comparison. */
public record WorkDirectory(Path path) {

  /** Also makes sure that no instance outlives this process. */
  public static WorkDirectory create() throws IOException {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    // Not in the directory for temporary files, which may be in memory and then does not sync.
    String classes = System.getProperty("java.class.path").split(File.pathSeparator, -1)[0];
    Path target = Path.of(classes).getParent();
    return new WorkDirectory(Files.createTempDirectory(target, "run-"));
  }

  /** Creates the directory of one trial. */
  public Path folder(String name) throws IOException {
    return Files.createDirectory(path.resolve(name));
  }

  /** Deletes everything, or says where it is. */
  public void finish(boolean keep) throws IOException {
    if (keep) {
      System.err.println("logs and data are in " + path);
      return;
    }
    try (Stream<Path> files = Files.walk(path)) {
      for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }
}
