package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drive for backups that is not mounted. */
class BackupMountTest {

  @TempDir private Path data;
  @TempDir private Path drive;

  private Path note;

  @BeforeEach
  void needsUnix() throws IOException {
    assumeTrue(
        FileSystems.getDefault().supportedFileAttributeViews().contains("unix"),
        "needs a Unix file system");
    drive = drive.toRealPath();
    note = data.resolve(BackupMount.Remembered.FILE);
  }

  @Test
  void backupsDoNotFillTheDiskBelowADriveThatIsNotMounted() throws IOException {
    Path backups = drive.resolve("backups");
    Files.writeString(note, backups + "\n" + drive + "\n");
    BackupMount mount = BackupMount.of(backups, data);
    String reason = assertThrows(IOException.class, mount::check).getMessage();
    assertTrue(reason.startsWith("no drive is mounted at " + drive), reason);
    Files.delete(note);
    mount.check();
  }

  @Test
  void aNoteThatCannotBeReadDoesNotPassForMissing() throws IOException {
    Files.createSymbolicLink(note, note);
    BackupMount mount = BackupMount.of(drive.resolve("backups"), data);
    String reason = assertThrows(IOException.class, mount::check).getMessage();
    assertTrue(reason.contains(note.toString()), reason);
  }

  @Test
  void anotherDirectoryMayBeAnywhere() throws IOException {
    Files.writeString(note, drive.resolve("old") + "\n" + drive + "\n");
    BackupMount.of(drive.resolve("new"), data).check();
  }

  @Test
  void aDriveThatIsMountedIsRemembered() throws IOException {
    Path elsewhere = Path.of("/proc");
    assumeTrue(Files.isDirectory(elsewhere), "needs /proc");
    BackupMount.of(elsewhere, data).check();
    assertEquals("/proc\n/proc\n", Files.readString(note));
    Files.delete(note);
    BackupMount.of(data.resolve("backups"), data).check();
    assertFalse(Files.exists(note));
  }
}
