package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A directory that one program uses is refused by all others, which change nothing there. */
class DirectoryInUseTest extends OwnDirectory {

  private static final Path LOCKS = Path.of("/proc/locks");
  private static final String IN_USE = "a server is running on";

  private final Path data = directory.resolve("data");
  private final Path member = data.resolve("member");

  private String key(String name) throws IOException {
    return Files.writeString(directory.resolve(name), (name + "0").repeat(32)).toString();
  }

  private SingleServer encrypted() throws IOException {
    return SingleServer.onFreePort(data).set(EncryptionSettings.KEY_FILE, key("a"));
  }

  private static void assertRefused(SingleServer config) {
    IOException refusal = assertThrows(IOException.class, () -> config.start().close());
    assertTrue(refusal.getMessage().contains(IN_USE), refusal.getMessage());
  }

  /** The identities of the segments and key rings, which change when a file is replaced. */
  private Map<String, Object> logFiles() throws IOException {
    Map<String, Object> files = new TreeMap<>();
    try (Stream<Path> paths = Files.list(member.resolve("wal"))) {
      for (Path path :
          paths.filter(each -> isSegmentOrKeyRing(each.getFileName().toString())).toList()) {
        files.put(path.getFileName().toString(), Files.getAttribute(path, "unix:ino"));
      }
    }
    return files;
  }

  /** A running member writes and removes its other files at any moment. */
  private static boolean isSegmentOrKeyRing(String name) {
    return name.endsWith(".wal") || name.equals("encryption-keys");
  }

  /** Whether other processes see this one's lock of a file. */
  private static boolean isLocked(Path file) throws IOException {
    assumeTrue(Files.exists(LOCKS), "the system does not list its locks");
    String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
    return Files.readAllLines(LOCKS).stream().anyMatch(line -> line.contains(inode));
  }

  @Test
  void aSecondServerWithANewKeyChangesNothingAndReleasesNoLock() throws IOException {
    try (BalsaServer running = encrypted().start()) {
      Map<String, Object> before = logFiles();
      assertRefused(
          SingleServer.onFreePort(data)
              .set(EncryptionSettings.KEY_FILE, key("b"))
              .set(EncryptionSettings.PREVIOUS_KEY_FILE, key("a")));
      assertEquals(before, logFiles());
      assertFalse(running.hasEnded());
      assertTrue(isLocked(member.resolve("balsa.lock")));
      // etcd and older releases look at the segments, some of them only at the guard.
      for (String name : before.keySet()) {
        assertEquals(name.endsWith(".wal"), isLocked(member.resolve("wal").resolve(name)), name);
      }
    }
    encrypted().start().close();
  }

  @Test
  void everyToolRefusesARunningMemberAndReleasesNoLock() throws IOException {
    try (BalsaServer running = SingleServer.onFreePort(data).start()) {
      for (String command :
          List.of("check", "hashkv", "defrag --data-dir", "convert-to-etcd --data-dir")) {
        String message = UtlRun.refused(command, data);
        assertTrue(message.contains(IN_USE), message);
        assertTrue(isLocked(member.resolve("wal/0000000000000000-0000000000000000.wal")), command);
      }
      assertFalse(running.hasEnded());
    }
  }

  @Test
  void aLogInAnotherPlaceIsOwnedByOneMember() throws IOException {
    String wal = directory.resolve("wal").toString();
    try (BalsaServer running = encrypted().set(MemberSettings.WAL_DIR, wal).start()) {
      assertRefused(
          SingleServer.onFreePort(directory.resolve("other"))
              .set(MemberSettings.WAL_DIR, wal)
              .set(EncryptionSettings.PREVIOUS_KEY_FILE, key("a")));
      assertFalse(running.hasEnded());
      assertFalse(Files.readString(Path.of(wal, "encryption-keys")).contains("current 000000"));
    }
  }

  @Test
  @Needs(Program.ETCD)
  void aRunningEtcdIsLeftAlone() throws Exception {
    try (ServerProcess etcd = ServerProcess.etcd(data)) {
      Map<String, Object> before = logFiles();
      assertRefused(encrypted());
      assertEquals(before, logFiles());
      assertTrue(etcd.isAlive());
    }
  }

  /** The log archive reads the segments of its running member. */
  @Test
  void readingALockedFileDoesNotReleaseItsLock() throws IOException {
    Disk disk = new FileDisk();
    Path file = directory.resolve("segment");
    try (DiskFile owner = disk.open(file, Disk.Access.CREATE)) {
      assertTrue(owner.tryLock());
      disk.open(file, Disk.Access.READ).close();
      disk.open(file, Disk.Access.READ).close();
      assertTrue(isLocked(file));
    }
    assertFalse(isLocked(file));
  }

  @Test
  void aStartOnAnUnfinishedRestoreCreatesNothing() throws IOException {
    Files.createDirectories(data.resolve("member.unfinished"));
    assertThrows(IOException.class, () -> encrypted().start().close());
    assertFalse(Files.exists(member));
  }
}
