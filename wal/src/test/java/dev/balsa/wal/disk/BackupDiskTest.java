package dev.balsa.wal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Guarantees that a backup directory may lack. */
class BackupDiskTest {

  private static final Path DIRECTORY = Path.of("/shared");
  private static final Path FROM = DIRECTORY.resolve("from");
  private static final Path TO = DIRECTORY.resolve("to");

  private boolean syncs;

  private final Disk shared =
      new ForwardingDisk(new MemoryDisk()) {
        @Override
        public void syncDirectory(Path directory) throws IOException {
          if (!syncs) {
            throw new IOException("Invalid argument");
          }
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
          if (exists(to)) {
            throw new FileAlreadyExistsException(to.toString());
          }
          super.rename(from, to);
        }
      };

  private final List<String> received = new ArrayList<>();
  private final Disk disk = new BackupDisk(shared, (at, why) -> received.add(why.getMessage()));

  @Test
  void directoriesThatCannotBeSyncedAreReportedOnce() throws IOException {
    disk.syncDirectory(DIRECTORY);
    disk.syncDirectory(DIRECTORY);
    assertEquals(List.of("Invalid argument"), received);
  }

  @Test
  void aSyncFailureAfterAnEarlierSuccessIsAnError() throws IOException {
    syncs = true;
    disk.syncDirectory(DIRECTORY);
    syncs = false;
    assertThrows(IOException.class, () -> disk.syncDirectory(DIRECTORY));
  }

  @Test
  void aFileIsReplacedWhereARenameCannotDoIt() throws IOException {
    disk.createDirectories(DIRECTORY);
    disk.open(FROM, Disk.Access.CREATE).close();
    disk.open(TO, Disk.Access.CREATE).close();
    disk.rename(FROM, TO);
    assertFalse(disk.exists(FROM));
    assertEquals(List.of("to"), disk.list(DIRECTORY));
  }
}
