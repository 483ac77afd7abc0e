package dev.balsa.tools.balsautl;

import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The flags that say where the log of a stopped member is, and which key its data has. */
final class StoppedMemberFlags {

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "Where the log is, if the member runs with --wal-dir.")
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

  EncryptionFlags encryption() {
    return encryption;
  }
}
