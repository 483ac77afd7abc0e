package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Path;
import java.util.List;

/** Operations on the directories of a {@link Disk} that take several calls. */
public final class Directories {

  private Directories() {}

  /**
   * Creates a directory and its missing parents and syncs the names of all of them, including
   * existing ones: the process that created those may have ended before their names were durable.
   */
  public static void createDurably(Disk disk, Path directory) throws IOException {
    disk.createDirectories(directory);
    for (Path at = directory.toAbsolutePath().getParent(); at != null; at = at.getParent()) {
      disk.syncDirectory(at);
    }
  }

  /** The names in a directory, sorted; none if it does not exist. */
  public static List<String> names(Disk disk, Path directory) throws IOException {
    return disk.exists(directory) ? disk.list(directory) : List.of();
  }

  /** Deletes a file, or a directory with everything in it, if it exists. Follows no link. */
  public static void deleteTree(Disk disk, Path path) throws IOException {
    try {
      if (disk.exists(path)) {
        disk.delete(path);
      }
    } catch (DirectoryNotEmptyException notEmpty) {
      for (String name : disk.list(path)) {
        deleteTree(disk, path.resolve(name));
      }
      disk.delete(path);
    }
  }

  /**
   * Writes a small file durably; after a crash there is the old one or the new one.
   *
   * @param temporary a name in the same directory, which is overwritten
   */
  public static void replaceFile(Disk disk, Path file, Path temporary, byte[] content)
      throws IOException {
    deleteTree(disk, temporary);
    try (DiskFile written = disk.open(temporary, Disk.Access.CREATE)) {
      written.write(ByteBuffer.wrap(content), 0);
      written.sync();
    }
    disk.rename(temporary, file);
    disk.syncDirectory(file.toAbsolutePath().getParent());
  }
}
