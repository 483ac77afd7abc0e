package dev.balsa.tools.balsautl;

import dev.balsa.tools.encryption.EncryptionFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that say where the log of a stopped member is, and which key its data has. */
final class StoppedMemberFlags {

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "The log directory, if the member runs with --wal-dir.")
  private Path walDir;

  @Mixin private EncryptionFlags encryption;

  /**
   * The directories of the member with this data directory.
   *
   * @throws IOException if it has no log, or has another key
   */
  StoppedMemberDirectories in(Path dataDir) throws IOException {
    return StoppedMemberDirectories.in(dataDir, walDir, encryption).withLog();
  }

  /** The flags with which another command finds and opens the same directories. */
  List<String> arguments(Path dataDir) {
    List<String> arguments = new ArrayList<>(List.of("--data-dir", dataDir.toString()));
    if (walDir != null) {
      arguments.addAll(List.of("--wal-dir", walDir.toString()));
    }
    arguments.addAll(encryption.arguments());
    return arguments;
  }

  EncryptionFlags encryption() {
    return encryption;
  }
}
