package dev.balsa.server.storage.encryption;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing depends on the output of a key command before that has been checked. */
@Needs(Program.SH)
class KeyCommandTest {

  private static final Path MEMBER = Path.of("/data/member");
  private static final String ROT13 = "tr A-Za-z N-ZA-Mn-za-m";

  @TempDir private Path temp;

  private final Disk disk = new MemoryDisk();
  private final Random random = new Random(12);

  private String command(String name, String wrap, String unwrap) throws IOException {
    String script = "case $1 in\n wrap) %s ;;\n unwrap) %s ;;\nesac\n".formatted(wrap, unwrap);
    return "sh '" + Files.writeString(temp.resolve(name), script) + "'";
  }

  /** Like a KMS, names its key in the output of wrap, and needs no name to unwrap. */
  private String kms(String key) throws IOException {
    return command(
        key, "echo " + key + "; " + ROT13, "read key; test -e '" + temp + "'/$key && " + ROT13);
  }

  private List<Integer> start(String command, String previous) throws IOException {
    BalsaConfig config =
        BalsaConfig.builder()
            .set(MemberSettings.DATA_DIR, "/data")
            .set(EncryptionSettings.COMMAND, command)
            .set(EncryptionSettings.PREVIOUS_COMMAND, previous)
            .build();
    DataEncryption encryption = new DataEncryption(config, disk);
    encryption.unlock(random);
    encryption.begin();
    return encryption.records().orElseThrow().keys();
  }

  @Test
  void aKeyThatDoesNotUnwrapAgainIsNeverStored() throws IOException {
    String good = kms("good");
    List<String> wrong =
        List.of(
            command("newline", "echo", ROT13),
            command("fails", ROT13, "exit 1"),
            command("other-key", ROT13, "cat"));
    for (String command : wrong) {
      assertThrows(KeyException.class, () -> start(command, ""));
      assertFalse(disk.exists(MEMBER.resolve(KeyRing.NAME)));
    }
    List<Integer> keys = start(good, "");
    for (String command : wrong) {
      String message = assertThrows(KeyException.class, () -> start(command, good)).getMessage();
      assertTrue(message.contains("nothing was changed"), message);
      assertEquals(keys, start(good, ""));
    }
  }

  @Test
  void aChangedCommandWrapsTheKeysAgainSoThatTheOldKeyCanBeDeleted() throws IOException {
    List<Integer> keys = start(kms("old"), "");
    assertEquals(keys, start(kms("new"), ""));
    Files.delete(temp.resolve("old"));
    assertEquals(keys, start(kms("new"), ""));
  }

  @Test
  void warnsIfAChangedCommandCannotWrap() throws IOException {
    List<Integer> keys = start(command("old", ROT13, ROT13), "");
    try (LogTap log = new LogTap(DataEncryption.class.getName())) {
      assertEquals(keys, start(command("new", "exit 1", ROT13), ""));
      assertTrue(log.lines.toString().contains("do not delete the old key"), log.lines::toString);
    }
  }

  @Test
  void aCommandMayWriteAnyAmountToItsStandardError() throws IOException {
    String noisy = "head -c 200000 /dev/zero >&2; " + ROT13;
    assertEquals(1, start(command("noisy", noisy, noisy), "").size());
  }

  @Test
  void aCommandThatWritesTooMuchIsKilled() throws IOException {
    Path pid = temp.resolve("pid");
    KeyCommand endless =
        new KeyCommand(command("endless", "echo $$ > '" + pid + "'; exec yes", "true"));
    assertThrows(KeyException.class, () -> endless.wrap(new byte[32]));
    assertTrue(ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).isEmpty());
  }

  @Test
  void anErrorMessageNeverContainsTheDataKey() throws IOException {
    byte[] key = new byte[32];
    random.nextBytes(key);
    KeyCommand traced = new KeyCommand(command("traced", "cat >&2; exit 3", "true"));
    String message = assertThrows(KeyException.class, () -> traced.wrap(key)).getMessage();
    assertFalse(message.contains(Base64.getEncoder().encodeToString(key)), message);
  }
}
