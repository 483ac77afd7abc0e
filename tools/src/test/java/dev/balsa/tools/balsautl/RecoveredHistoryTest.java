package dev.balsa.tools.balsautl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.storage.backup.RecoveryBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The history that {@code --force-new-cluster} compacts can still be read from its backup. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
class RecoveredHistoryTest extends OwnDirectory {

  private static final String RECIPIENT =
      "age1rrzj275jmly4q9f7wccu5xevef8550c8l4k53fkt0al63fcecf7snnez67";
  private static final String IDENTITY =
      "AGE-SECRET-KEY-1TXTEDMF2L2H6CHD2H7MRZRCCAUZHY5SUGCUDPZSGKQ8CNXSY6YAQ0AQFX6";

  private SingleServer member() {
    return SingleServer.onFreePort(directory.resolve("data"));
  }

  private static void deleteByMistake(SingleServer member) throws IOException {
    try (BalsaServer server = member.start();
        HeldState state = new HeldState(server.clientPort())) {
      state.put("order", "swordfish", 0);
      state.delete("a", "z");
    }
  }

  private void assertTheDeletedKeyIsIn(Path backup, Object... flags) throws IOException {
    Path copy = directory.resolve("copy");
    List<Object> command = new ArrayList<>(List.of("snapshot restore --bump-revision=0", backup));
    command.addAll(List.of("--data-dir", copy));
    command.addAll(List.of(flags));
    UtlRun.ok(command.toArray());
    try (BalsaServer server = SingleServer.onFreePort(copy).start();
        HeldState state = new HeldState(server.clientPort())) {
      assertEquals(3, state.revision());
      assertEquals("swordfish", state.keys(2).getFirst().valueText());
    }
  }

  @Test
  void theMemberFirstWritesABackupAndNamesItInItsLog() throws IOException {
    deleteByMistake(member());
    Path backup = directory.resolve("data/before-recovery-3.db");

    try (LogTap log = new LogTap(RecoveryBackup.class.getName());
        BalsaServer server = member().set(UnsafeSettings.FORCE_NEW_CLUSTER, true).start();
        HeldState state = new HeldState(server.clientPort())) {
      assertTrue(state.revision() > 3 && state.revision() < 100_000_000_000_000L);
      assertTrue(log.lines.toString().contains(backup.toString()), log.lines::toString);
    }

    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)));
    assertTheDeletedKeyIsIn(backup);
  }

  @Test
  void aRestoreSaysSoIfItsBumpLeadsAheadOfTheClock() throws IOException {
    deleteByMistake(member());
    member().set(UnsafeSettings.FORCE_NEW_CLUSTER, true).start().close();
    Path backup = directory.resolve("data/before-recovery-3.db");

    for (long bump : new long[] {1_000_000_000, 10_000_000_000_000L}) {
      String command = "snapshot restore --mark-compacted --bump-revision=" + bump;
      UtlRun run = UtlRun.of(command, backup, "--data-dir", directory.resolve("copy" + bump));
      assertEquals(0, run.exit(), run.err());
      assertEquals(bump > 1_000_000_000, run.err().contains("ahead of the clock"), run.err());
    }
  }

  @Test
  void aBackupThatCannotBeWrittenPostponesTheRecovery() throws IOException {
    deleteByMistake(member());
    Path backup = directory.resolve("data/before-recovery-3.db");
    Path obstacle = Files.createDirectories(backup.resolve("obstacle"));

    SingleServer forced = member().set(UnsafeSettings.FORCE_NEW_CLUSTER, true);
    String why = assertThrows(IOException.class, forced::start).getMessage();
    assertTrue(why.contains("cannot save the history to " + backup), why);

    Files.delete(obstacle);
    Files.delete(backup);
    member().start().close();
    assertTheDeletedKeyIsIn(backup);
  }

  @Test
  void anEncryptedMemberWritesNoPlainBackupUnlessItIsAskedTo() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "A".repeat(42) + "E=\n");
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    SingleServer member = member().set(EncryptionSettings.KEY_FILE, key.toString());
    deleteByMistake(member);

    SingleServer forced = member.set(UnsafeSettings.FORCE_NEW_CLUSTER, true);
    String why = assertThrows(IOException.class, forced::start).getMessage();
    assertTrue(why.contains("--balsa-backup-recipient"), why);
    try (BalsaServer server = member().set(EncryptionSettings.KEY_FILE, key.toString()).start();
        HeldState state = new HeldState(server.clientPort())) {
      assertEquals(3, state.revision(), "the refusal has changed nothing");
    }
    forced.set(BackupSettings.RECIPIENT, RECIPIENT).start().close();

    Path backup = directory.resolve("data/before-recovery-3.db.age");
    assertFalse(Files.exists(directory.resolve("data/before-recovery-3.db")));
    assertFalse(Files.readString(backup, ISO_8859_1).contains("swordfish"));
    assertTheDeletedKeyIsIn(
        backup,
        "--unencrypted",
        "--identity",
        Files.writeString(directory.resolve("identity"), IDENTITY));
  }
}
