package dev.balsa.server.platform.tls;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A value that is loaded from files and reloaded when they change. Thread-safe.
 *
 * @param <T> immutable
 */
final class ReloadingValue<T> {

  private static final Log LOG = Log.of(ReloadingValue.class);

  /** Loads the value. */
  @FunctionalInterface
  interface Maker<T> {
    /**
     * Reads the files.
     *
     * @throws IOException with a one-line message for the operator
     */
    T load() throws IOException;
  }

  /**
   * @param stamps the state of the files at the last attempt to load them
   */
  private record State<T>(List<Object> stamps, T value) {}

  private final String description;
  private final List<Path> files;
  private final Maker<T> loader;
  private volatile State<T> state;

  private ReloadingValue(String description, List<Path> files, Maker<T> loader) throws IOException {
    this.description = description;
    this.files = files;
    this.loader = loader;
    List<Object> stamps = stamps(); // before reading, to notice changes during it
    state = new State<>(stamps, loader.load());
  }

  /**
   * Loads the value for the first time.
   *
   * @param description the name of the value in the log
   * @param files may contain null for a file that is not configured
   */
  static <T> ReloadingValue<T> of(String description, List<Path> files, Maker<T> loader)
      throws IOException {
    return new ReloadingValue<>(
        description, files.stream().filter(Objects::nonNull).toList(), loader);
  }

  /** The current value; the previous one if the files are invalid now. */
  T current() {
    List<Object> stamps = stamps();
    State<T> seen = state;
    return seen.stamps().equals(stamps) ? seen.value() : reload(stamps);
  }

  private synchronized T reload(List<Object> stamps) {
    State<T> old = state;
    if (old.stamps().equals(stamps)) {
      return old.value(); // another thread reloads the value
    }
    T value = old.value();
    try {
      value = loader.load();
      LOG.info("reloaded certificate files", "for", description, "files", names());
    } catch (IOException | RuntimeException e) {
      LOG.warn(
          "failed to reload certificate files; keeping the previous certificates",
          "for",
          description,
          "files",
          names(),
          "error",
          String.valueOf(e.getMessage()));
    }
    state = new State<>(stamps, value);
    return value;
  }

  private String names() {
    return String.join(",", files.stream().map(Path::toString).toList());
  }

  /** The attributes that reveal a changed file without reading it. */
  private List<Object> stamps() {
    List<Object> stamps = new ArrayList<>(files.size());
    for (Path file : files) {
      try {
        BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
        stamps.add(List.of(seen.lastModifiedTime(), seen.size(), String.valueOf(seen.fileKey())));
      } catch (IOException e) {
        stamps.add("gone");
      }
    }
    return stamps;
  }
}
