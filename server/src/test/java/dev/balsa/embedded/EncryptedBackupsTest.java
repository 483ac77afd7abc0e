package dev.balsa.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.storage.archive.Identities;
import dev.balsa.server.storage.restore.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An encrypted member writes no plain backup unless it is asked to. */
@Timeout(120)
class EncryptedBackupsTest {

  /** A key pair from age-keygen, used only in tests. */
  private static final String PUBLIC_KEY =
      "age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67";

  private static final String PRIVATE_KEY =
      "AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6";

  private static final String BOTH_CHOICES =
      ".*flag\\(.balsa-backup-recipient.*flag\\(.balsa-backup-unencrypted.*";

  @TempDir Path directory;

  private EmbeddedBalsa.Builder encrypted() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    return EmbeddedBalsa.builder().directory(directory.resolve("data")).encryptionKey(key);
  }

  private Path backUp(EmbeddedBalsa.Builder builder) throws IOException {
    Path file = directory.resolve("monday.db");
    try (EmbeddedBalsa balsa = builder.start()) {
      balsa.client().kv().put("password", "swordfish").await();
      long bytes = new ClusterAdmin(balsa.client()).saveSnapshot(file);
      assertEquals(Files.size(file), bytes);
    }
    return file;
  }

  @Test
  void scheduledBackupsWithoutAChoiceStopTheStartBeforeAnyFileIsWritten() throws IOException {
    var builder = encrypted().flag("balsa-backup-dir", directory.resolve("backups").toString());
    String why = assertThrows(IllegalArgumentException.class, builder::start).getMessage();
    assertTrue(why.matches(BOTH_CHOICES), why);
    assertArrayEquals(new String[] {"key"}, directory.toFile().list());
  }

  @Test
  void aSnapshotWithoutAChoiceIsRefusedAndAPlainOneCanBeAskedFor() throws IOException {
    String why = assertThrows(IllegalStateException.class, () -> backUp(encrypted())).getMessage();
    assertTrue(why.matches(BOTH_CHOICES), why);
    assertEquals(2, directory.toFile().list().length);
    Path plain = backUp(encrypted().flag("balsa-backup-unencrypted", "true"));
    assertTrue(Files.readString(plain, ISO_8859_1).contains("swordfish"));
  }

  @Test
  void askingForTheRecipientNeedsNoQuorum() throws IOException {
    try (EmbeddedBalsa balsa =
        encrypted().members(2).flag("balsa-backup-recipient", PUBLIC_KEY).start()) {
      balsa.member(1).stop();
      new ClusterAdmin(balsa.client()).saveLastCopy(directory.resolve("monday.db"));
    }
    assertTrue(BackupFile.isSealed(directory.resolve("monday.db")));
  }

  @Test
  void aSnapshotIsEncryptedToTheRecipient() throws IOException {
    Path file = backUp(encrypted().flag("balsa-backup-recipient", PUBLIC_KEY));
    assertFalse(Files.readString(file, ISO_8859_1).contains("swordfish"));
    Identities key = Identities.read(Files.writeString(directory.resolve("identity"), PRIVATE_KEY));
    try (BackupFile backup = BackupFile.open(file, key, directory)) {
      assertTrue(backup.index() > 0);
    }
  }
}
