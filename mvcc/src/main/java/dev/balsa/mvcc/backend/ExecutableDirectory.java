package dev.balsa.mvcc.backend;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a directory where a native library may be unpacked and loaded. The usual one, {@code /tmp},
 * is mounted with {@code noexec} in many containers and on hardened machines, or is read-only, full
 * or missing.
 *
 * <p>It tries in this order: {@code java.io.tmpdir}; the user's cache ({@code $XDG_CACHE_HOME},
 * {@code ~/.cache}); a directory that the caller may write to; memory ({@code /dev/shm}).
 */
public final class ExecutableDirectory {

  private static final String PREFIX = "balsa-native";

  /** Netty unpacks one library at a time, and the largest has about 3 MB. */
  private static final long NETTY_BYTES = 4L << 20;

  private ExecutableDirectory() {}

  /**
   * Creates a new, empty directory for Netty's libraries. The caller deletes it.
   *
   * @param own a directory in which the caller may create files
   * @return empty if no directory allows execution and has enough space
   */
  public static Optional<Path> make(Path own) {
    return candidates(System.getenv(), own).stream()
        .map(ExecutableDirectory::withSpaceIn)
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<Path> withSpaceIn(Path candidate) {
    try {
      Path made = in(candidate);
      if (made.toFile().getUsableSpace() >= NETTY_BYTES) {
        return Optional.of(made);
      }
      Files.delete(made);
      return Optional.empty();
    } catch (IOException | SecurityException e) {
      return Optional.empty(); // noexec, read-only, or missing and not allowed to be created
    }
  }

  /** Creates a new, empty directory whose files may be executed. The caller deletes it. */
  static Path in(Path candidate) throws IOException {
    Files.createDirectories(candidate);
    Path made = Files.createTempDirectory(candidate, PREFIX);
    try {
      if (!runs(made)) {
        throw new IOException("execution is not allowed");
      }
      return made;
    } catch (IOException e) {
      Files.delete(made);
      throw e;
    }
  }

  static List<Path> candidates(Map<String, String> variables, Path own) {
    List<Path> places = new ArrayList<>();
    places.add(Path.of(System.getProperty("java.io.tmpdir")));
    String cache = variables.getOrDefault("XDG_CACHE_HOME", "");
    String home = System.getProperty("user.home", "");
    if (!cache.isEmpty()) {
      places.add(Path.of(cache));
    } else if (Path.of(home).isAbsolute()) { // a container's user may have none: "?"
      places.add(Path.of(home, ".cache"));
    }
    places.add(own.toAbsolutePath());
    places.add(Path.of("/dev/shm"));
    return places;
  }

  /**
   * Whether files here may be executed: with {@code noexec}, the system denies it for all files.
   */
  private static boolean runs(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return true;
    }
    Path sample =
        Files.createFile(
            directory.resolve("sample"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      return Files.isExecutable(sample);
    } finally {
      Files.delete(sample);
    }
  }
}
