package dev.balsa.tools.localcluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The members' data directories below a common parent. */
final class MemberDirectories {
  private static final String NAME = "m[1-9]\\.etcd";

  /** Holds the number of members at the first start; directories of older releases lack it. */
  private static final String FOUNDERS = "founders";

  private MemberDirectories() {}

  /** The data directories of earlier members, of this cluster or a larger one. */
  static List<Path> found(Path data) throws IOException {
    if (!Files.isDirectory(data)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(data)) {
      return entries
          .filter(entry -> entry.getFileName().toString().matches(NAME))
          .filter(Files::isDirectory)
          .sorted()
          .toList();
    }
  }

  /** The number of members with which the cluster was first started; 0 if it has no data. */
  static int founders(Path data) throws IOException {
    int found = found(data).size();
    Path file = data.resolve(FOUNDERS);
    String recorded = Files.isRegularFile(file) ? Files.readString(file).strip() : "";
    return found > 0 && recorded.matches("[1-9]") ? Integer.parseInt(recorded) : found;
  }

  static void recordFounders(Path data, int count) throws IOException {
    Files.writeString(data.resolve(FOUNDERS), count + "\n");
  }

  /** The highest number of a member with a directory; 0 if there is none. */
  static int highest(Path data) throws IOException {
    return found(data).stream()
        .mapToInt(directory -> directory.getFileName().toString().charAt(1) - '0')
        .max()
        .orElse(0);
  }

  /** Deletes the members' data, but no other files beside it. */
  static void delete(Path data) throws IOException {
    for (Path directory : found(data)) {
      deleteMember(directory);
    }
  }

  /** Deletes the data directory of one member, if it exists. */
  static void deleteMember(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
