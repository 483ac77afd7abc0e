package dev.balsa.server.storage.store;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A number that is kept in the name of an empty file beside the log. Such a file is created
 * atomically, can be read without a lock or key, and is ignored by older releases.
 *
 * @param prefix the file's name before the number
 */
public record NumberedMark(Disk disk, Path directory, String prefix) {

  /** The format that a founder wants for its new cluster, until the cluster has decided. */
  public static NumberedMark founding(Disk disk, Path walDirectory) {
    return new NumberedMark(disk, walDirectory, "founding-format-");
  }

  /** The cluster format of the member's data, unless it is the first. */
  public static NumberedMark clusterFormat(Disk disk, Path walDirectory) {
    return new NumberedMark(disk, walDirectory, "cluster-format-");
  }

  /** The number; 0 if there is none. */
  public int read() throws IOException {
    return numbers().stream().max(Integer::compare).orElse(0);
  }

  /** Replaces the number durably; 0 removes it. */
  public void write(int number) throws IOException {
    List<Integer> before = numbers();
    if (number != 0 && !before.contains(number)) {
      try (DiskFile file = disk.open(directory.resolve(prefix + number), Disk.Access.CREATE)) {
        file.sync();
      }
      disk.syncDirectory(directory);
    }
    for (int old : before) {
      if (old != number) {
        disk.delete(directory.resolve(prefix + old));
        disk.syncDirectory(directory);
      }
    }
  }

  private List<Integer> numbers() throws IOException {
    if (!disk.exists(directory)) {
      return List.of();
    }
    return disk.list(directory).stream()
        .filter(name -> name.matches(prefix + "[1-9][0-9]{0,8}"))
        .map(name -> Integer.valueOf(name.substring(prefix.length())))
        .toList();
  }
}
