package dev.balsa.tools.encryption;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.storage.encryption.DataEncryption;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags with the key of an encrypted data directory, named like those of the server. */
public final class EncryptionFlags {

  @Option(
      names = "--balsa-encryption-key-file",
      paramLabel = "FILE",
      description = "The member's encryption key file, if its data is encrypted.")
  private String keyFile = "";

  @Option(
      names = "--balsa-encryption-command",
      paramLabel = "CMD",
      description = "The member's encryption key command, if its data is encrypted.")
  private String command = "";

  /** The flags that were given, for a command that the user runs next. */
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    if (!keyFile.isEmpty()) {
      arguments.add("--balsa-encryption-key-file=" + keyFile);
    }
    if (!command.isEmpty()) {
      arguments.add("--balsa-encryption-command=" + command);
    }
    return arguments;
  }

  /**
   * Reads the keys of a stopped member.
   *
   * @throws IOException if its data is encrypted and this is not the right key; the message names
   *     that
   */
  public DataEncryption unlock(Disk disk, Path dataDir, Path walDir) throws IOException {
    BalsaConfig config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, dataDir.toString())
            .set(MemberSettings.WAL_DIR, walDir.toString())
            .set(EncryptionSettings.KEY_FILE, keyFile)
            .set(EncryptionSettings.COMMAND, command)
            .build();
    DataEncryption encryption = new DataEncryption(config, disk);
    encryption.unlock(new SecureRandom());
    return encryption;
  }

  /** Encrypts a new member if a key was given. */
  public DataEncryption create(Disk disk, Path memberDir, Path walDir) throws IOException {
    BalsaConfig config =
        BalsaConfig.builder()
            .set(EncryptionSettings.KEY_FILE, keyFile)
            .set(EncryptionSettings.COMMAND, command)
            .build();
    DataEncryption encryption = new DataEncryption(config, memberDir, walDir, disk);
    encryption.unlock(new SecureRandom());
    encryption.begin();
    return encryption;
  }

  /** Begins to decrypt the data of a stopped member. */
  public DataEncryption disable(BalsaConfig.Builder config, Disk disk) throws IOException {
    config
        .set(EncryptionSettings.PREVIOUS_KEY_FILE, keyFile)
        .set(EncryptionSettings.PREVIOUS_COMMAND, command);
    DataEncryption encryption = new DataEncryption(config.build(), disk);
    encryption.unlock(new SecureRandom());
    encryption.begin();
    return encryption;
  }
}
