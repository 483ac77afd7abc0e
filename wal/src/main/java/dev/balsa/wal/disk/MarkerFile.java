package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An empty file whose name is the datum: a prefix, followed by a value. It appears atomically, has
 * no content that could be damaged, can be read without a lock or key, and is ignored by older
 * releases and by etcd.
 *
 * @param pattern the regular expression for a value
 */
public record MarkerFile(Disk disk, Path directory, String prefix, String pattern) {

  /** The values that are present, sorted; none if the directory does not exist. */
  public List<String> values() throws IOException {
    return Directories.names(disk, directory).stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .filter(value -> value.matches(pattern))
        .toList();
  }

  /** The highest of decimal values; 0 if there is none. */
  public int number() throws IOException {
    return values().stream().mapToInt(Integer::parseInt).max().orElse(0);
  }

  /** Makes this number the only value, durably; 0 leaves none. */
  public void setNumber(int number) throws IOException {
    set(number == 0 ? List.of() : List.of(String.valueOf(number)));
  }

  /** Makes these the only values, durably. One value replaces another atomically. */
  public void set(List<String> wanted) throws IOException {
    List<String> before = values();
    List<String> obsolete = new ArrayList<>(before);
    obsolete.removeAll(wanted);
    for (String value : wanted.stream().filter(each -> !before.contains(each)).toList()) {
      if (obsolete.isEmpty()) {
        disk.open(path(value), Disk.Access.CREATE).close();
      } else {
        disk.rename(path(obsolete.remove(0)), path(value));
      }
    }
    for (String value : obsolete) {
      disk.delete(path(value));
    }
    if (!before.equals(wanted)) {
      disk.syncDirectory(directory);
    }
  }

  private Path path(String value) {
    return directory.resolve(prefix + value);
  }
}
