package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option {@code --dir}, for commands that start servers. */
public final class DataPlace {

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = ".",
      description =
          "Directory for the data, on a disk rather than in memory (default: the current"
              + " directory).")
  private Path directory;

  /** Creates a directory there, which is deleted when it is closed. */
  public ScratchDirectory fresh() throws IOException {
    return ScratchDirectory.in(directory);
  }
}
