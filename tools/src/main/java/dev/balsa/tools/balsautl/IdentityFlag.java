package dev.balsa.tools.balsautl;

import dev.balsa.server.storage.archive.Identities;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The flag with the key that decrypts encrypted files. */
final class IdentityFlag {

  @Option(
      names = "--identity",
      paramLabel = "FILE",
      description =
          "Private key for encrypted backups, as written by age-keygen. Decryption needs"
              + " space for an unnamed temporary copy on the disk of --data-dir, or of the"
              + " current directory.")
  private Path file;

  boolean isGiven() {
    return file != null;
  }

  Identities identities() throws IOException {
    return file == null ? Identities.NONE : Identities.read(file);
  }
}
