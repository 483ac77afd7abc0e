package dev.balsa.server.storage.archive;

import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.wal.disk.FileDisk;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks that the drive for backups is mounted. If it is not, its directory may still exist or be
 * created, and backups would then fill the disk below it.
 */
public interface BackupMount {

  /** For a directory that needs no check. */
  BackupMount NONE = () -> {};

  /**
   * Must be called before each write.
   *
   * @throws IOException if the drive is not mounted; with a message for the operator
   */
  void check() throws IOException;

  /**
   * Creates a check that remembers the mount point of the backups in the data directory.
   *
   * @param directory of the backups
   */
  static BackupMount of(Path directory, Path dataDir) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
        ? new Remembered(directory.toAbsolutePath().normalize(), dataDir.toAbsolutePath())
        : NONE;
  }

  /** The mount point of a path, which need not exist itself. */
  static Path mountPointOf(Path path) throws IOException {
    Path at = path;
    while (!Files.exists(at)) {
      at = at.getParent();
    }
    at = at.toRealPath();
    Object device = Files.getAttribute(at, "unix:dev");
    while (at.getParent() != null
        && device.equals(Files.getAttribute(at.getParent(), "unix:dev"))) {
      at = at.getParent();
    }
    return at;
  }

  /** Stores the mount point in a file. */
  final class Remembered implements BackupMount {

    /** Starts with a dot, so that every release accepts it in the data directory. */
    static final String FILE = DirectoryEntry.BACKUP_MOUNT.label();

    private final Path directory;
    private final Path dataDir;

    Remembered(Path directory, Path dataDir) {
      this.directory = directory;
      this.dataDir = dataDir;
    }

    @Override
    public synchronized void check() throws IOException {
      Path file = dataDir.resolve(FILE);
      String known = new FileDisk().exists(file) ? Files.readString(file) : "";
      Path mount = mountPointOf(directory);
      String now = directory + "\n" + mount + "\n";
      if (now.equals(known)) {
        return;
      }
      String[] before = known.split("\n", -1);
      if (before[0].equals(directory.toString())
          && !mount.equals(Path.of(before[1]))
          && Path.of(before[1]).startsWith(mount)) {
        throw new IOException(
            ("no drive is mounted at %s, which held the backups: mount it, or delete %s to"
                    + " store backups on %s from now on")
                .formatted(before[1], file, mount));
      }
      boolean apart = mount.getParent() != null && !mount.equals(mountPointOf(dataDir));
      if (apart) {
        Files.writeString(file, now);
      }
    }
  }
}
