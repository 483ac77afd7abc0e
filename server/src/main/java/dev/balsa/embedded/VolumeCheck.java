package dev.balsa.embedded;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Warns if the directory of a member that joins will not outlast its instance. The cluster keeps
 * the vote of such a member when it stops, and waits for data that never return.
 */
final class VolumeCheck {

  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

  private VolumeCheck() {}

  /** Logs the warning where Linux shows that it is due. */
  static void warn(Path directory, System.Logger log) {
    try {
      Path existing = directory.toAbsolutePath();
      while (!Files.exists(existing) && existing.getParent() != null) {
        existing = existing.getParent();
      }
      List<String> mounts =
          Files.exists(MOUNTS)
              ? Files.readAllLines(MOUNTS, StandardCharsets.ISO_8859_1)
              : List.of();
      temporaryKind(existing.toRealPath(), mounts)
          .ifPresent(
              kind ->
                  log.log(
                      System.Logger.Level.WARNING,
                      "{0}",
                      ("%s is on %s, but the cluster expects it to outlast this instance, and loses"
                              + " its majority if you scale down. Mount a persistent volume there,"
                              + " or use temporaryDirectory() instead of directory()")
                          .formatted(directory, kind)));
    } catch (IOException e) {
      log.log(System.Logger.Level.DEBUG, "cannot find the volume of " + directory, e);
    }
  }

  /**
   * Returns the kind of storage that holds a path, if it is temporary.
   *
   * @param mounts lines of {@code mountinfo}, in which a later mount hides an earlier one
   */
  static Optional<String> temporaryKind(Path path, List<String> mounts) {
    String holder = "";
    int depth = -1;
    for (String line : mounts) {
      String[] fields = line.split(" ", -1);
      String point = fields.length > 4 ? fields[4].replace("\\040", " ") : "?";
      boolean holds = (path + "/").startsWith(point.equals("/") ? "/" : point + "/");
      if (holds && point.length() >= depth) {
        depth = point.length();
        holder = line;
      }
    }
    if (holder.contains("/kubernetes.io~empty-dir/")) {
      return Optional.of("an emptyDir volume");
    } else if (holder.contains(" - overlay ")) {
      return Optional.of("the container's own file system");
    }
    return holder.contains(" - tmpfs ") ? Optional.of("a file system in memory") : Optional.empty();
  }
}
