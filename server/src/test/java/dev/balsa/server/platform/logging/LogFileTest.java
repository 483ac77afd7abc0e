package dev.balsa.server.platform.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Log files, their rotation, and several outputs at once. */
class LogFileTest {

  private static final Rotation SMALL = new Rotation(10, 0, 0, false, false);

  @TempDir private Path directory;
  private Instant now = Instant.parse("2026-11-21T17:05:00Z");

  private LogFile open(Rotation rotation) throws IOException {
    return new LogFile(directory.resolve("balsa.log"), rotation, () -> now, false, Runnable::run);
  }

  private static ByteBuffer utf8(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void line(LogFile file, String text) throws IOException {
    file.write(utf8(text + "\n"));
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(each -> each.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void appendsToAnExistingFile() throws IOException {
    try (LogFile file = open(Rotation.NEVER)) {
      line(file, "one");
    }
    try (LogFile file = open(Rotation.NEVER)) {
      line(file, "two");
    }
    assertEquals("one\ntwo\n", Files.readString(directory.resolve("balsa.log")));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "cannot tell files apart")
  void writesToTheFileThatAnotherProgramHasPutInItsPlace() throws IOException {
    Path log = directory.resolve("balsa.log");
    try (LogFile file = open(Rotation.NEVER)) {
      line(file, "one");
      Path rotated = Files.move(log, directory.resolve("balsa.log.1"));
      Files.createFile(log);
      line(file, "two");
      assertEquals("one\n", Files.readString(rotated));
      assertEquals("two\n", Files.readString(log));
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no POSIX permissions")
  void createsADeletedFileAgainWithItsPermissions() throws IOException {
    Path log = Files.createFile(directory.resolve("balsa.log"));
    Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-------"));
    try (LogFile file = open(Rotation.NEVER)) {
      Files.delete(log);
      line(file, "one");
    }
    assertEquals("one\n", Files.readString(log));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "cannot delete the directory of an open file")
  void writesFailWhileTheFileCannotBeCreatedAgain() throws IOException {
    try (LogFile file = open(Rotation.NEVER)) {
      Files.delete(directory.resolve("balsa.log"));
      Files.delete(directory);
      assertThrows(IOException.class, () -> line(file, "one"));
      Files.createDirectory(directory);
      line(file, "two");
    }
    assertEquals("two\n", Files.readString(directory.resolve("balsa.log")));
  }

  @Test
  void aFileThatAnotherProgramHasTruncatedIsNotRotated() throws IOException {
    try (LogFile file = open(SMALL)) {
      line(file, "12345678");
      Files.write(directory.resolve("balsa.log"), new byte[0]);
      line(file, "two");
    }
    assertEquals(List.of("balsa.log"), names());
    assertEquals("two\n", Files.readString(directory.resolve("balsa.log")));
  }

  @Test
  void aDeviceTakesAllLinesAlthoughItCannotBeSynced() throws IOException {
    Path device = Path.of("/dev/null");
    assumeTrue(Files.exists(device), "needs /dev/null");
    try (LogFile file = new LogFile(device, Rotation.NEVER, () -> now, false, Runnable::run)) {
      for (int i = 0; i < 3; i++) {
        assertEquals(2 << 20, file.write(ByteBuffer.allocate(2 << 20)));
      }
    }
  }

  @Test
  void rotatesAFileBeforeItExceedsItsLimit() throws IOException {
    try (LogFile file = open(SMALL)) {
      line(file, "123456");
      line(file, "abcdef");
      line(file, "of more than ten octets, and never parted");
    }
    assertEquals("123456\n", Files.readString(directory.resolve(names().get(0))));
    assertEquals("balsa-2026-11-21T17-05-00.000.log", names().get(0));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void rotationKeepsRestrictivePermissions() throws IOException {
    Path log = Files.createFile(directory.resolve("balsa.log"));
    Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rw-r-----"));
    try (LogFile file = open(new Rotation(10, 0, 0, false, true))) {
      line(file, "12345678");
      line(file, "abcdefgh");
      now = now.plusSeconds(1);
      line(file, "ijklmnop");
    }
    for (String name : names()) {
      Path file = directory.resolve(name);
      assertEquals(
          "rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), name);
    }
  }

  @Test
  void noMoreFilesAreKeptThanAllowed() throws IOException {
    try (LogFile file = open(new Rotation(10, 0, 2, false, false))) {
      for (int i = 0; i < 6; i++) {
        line(file, "line " + i + "...");
        now = now.plusSeconds(1);
      }
    }
    assertEquals(
        List.of(
            "balsa-2026-11-21T17-05-04.000.log", "balsa-2026-11-21T17-05-05.000.log", "balsa.log"),
        names());
  }

  @Test
  void filesThatAreTooOldAreRemovedAndOthersAreLeftAlone() throws IOException {
    Files.writeString(directory.resolve("balsa-of-somebody-else.log"), "");
    try (LogFile file = open(new Rotation(10, 3, 0, false, false))) {
      line(file, "12345678");
      line(file, "abcdefgh");
      now = now.plus(Duration.ofDays(4));
      line(file, "ijklmnop");
    }
    assertEquals(
        List.of("balsa-2026-11-25T17-05-00.000.log", "balsa-of-somebody-else.log", "balsa.log"),
        names());
  }

  @Test
  void compressesRotatedFilesIfConfigured() throws IOException {
    try (LogFile file = open(new Rotation(10, 0, 0, false, true))) {
      line(file, "12345678");
      line(file, "abcdefgh");
    }
    assertEquals(List.of("balsa-2026-11-21T17-05-00.000.log.gz", "balsa.log"), names());
    try (InputStream gzip =
        new GZIPInputStream(Files.newInputStream(directory.resolve(names().get(0))))) {
      assertEquals("12345678\n", new String(gzip.readAllBytes(), StandardCharsets.UTF_8));
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "writes to /dev/full")
  void severalTargetsGetEveryLineAndOneThatFailsIsLeftOut() throws IOException {
    Path one = directory.resolve("one.log");
    Path other = directory.resolve("other.log");
    try (LogTargets targets =
        LogTargets.open(
            List.of(one.toString(), "/dev/full", other.toString()), Rotation.NEVER, () -> now)) {
      targets.write(utf8("a\n"));
      targets.write(utf8("b\n"));
    }
    assertEquals("a\nb\n", Files.readString(one));
    assertEquals("a\nb\n", Files.readString(other));
  }

  @Test
  void recoversFromAFailedRotationOrOpen() throws IOException {
    Path place = Files.createDirectory(directory.resolve("place"));
    try (LogFile file =
        new LogFile(place.resolve("balsa.log"), SMALL, () -> now, false, Runnable::run)) {
      line(file, "12345678");
      Files.move(place, directory.resolve("elsewhere"));
      assertThrows(IOException.class, () -> line(file, "abcdefgh"));
      assertThrows(IOException.class, () -> line(file, "abcdefgh"));
      Files.move(directory.resolve("elsewhere"), place);
      line(file, "ijklmnop");
    }
    String written = "";
    for (String name : List.of("balsa-2026-11-21T17-05-00.000.log", "balsa.log")) {
      Path file = place.resolve(name);
      written += Files.exists(file) ? Files.readString(file) : "";
    }
    assertEquals("12345678\nijklmnop\n", written);
  }

  @Test
  void failsImmediatelyIfTheFileCannotBeOpened() {
    List<String> names = List.of(directory.resolve("no/such/place.log").toString());
    IOException refused =
        assertThrows(IOException.class, () -> LogTargets.open(names, Rotation.NEVER, () -> now));
    assertTrue(refused.getMessage().contains("place.log"), refused.getMessage());
  }
}
