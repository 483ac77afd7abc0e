package dev.balsa.server.platform.tls;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A value that is loaded from files and reloaded when they change. A failed load is repeated at
 * every use, because its cause may go away without a trace in the files. Thread-safe.
 *
 * @param <T> immutable
 */
public final class ReloadingValue<T> {

  private static final Log LOG = Log.of(ReloadingValue.class);

  /** Loads the value. */
  @FunctionalInterface
  public interface Maker<T> {
    /**
     * Reads the files.
     *
     * @throws IOException with a one-line message for the operator
     */
    T load() throws IOException;
  }

  /**
   * @param stamp the state of the sources at the last attempt to load them
   * @param error why that attempt failed; null if it did not
   */
  private record State<T>(Object stamp, T value, String error) {
    boolean isCurrent(Object stampNow) {
      return error == null && stamp.equals(stampNow);
    }
  }

  private static final String CERTIFICATE = "certificate";

  private final String kind;
  private final String description;
  private final List<Path> files;
  private final Supplier<?> stamps;
  private final Maker<T> loader;
  private final AtomicInteger reloads = new AtomicInteger();
  private volatile State<T> state;

  private ReloadingValue(
      String kind, String description, List<Path> files, Supplier<?> stamps, Maker<T> loader)
      throws IOException {
    this.kind = kind;
    this.description = description;
    this.files = files;
    this.stamps = stamps;
    this.loader = loader;
    Object stamp = stamps.get(); // before reading, to notice changes during it
    state = new State<>(stamp, loader.load(), null);
  }

  /**
   * Loads the value for the first time.
   *
   * @param description the name of the value in the log
   * @param files may contain null for a file that is not configured
   */
  static <T> ReloadingValue<T> of(String description, List<Path> files, Maker<T> loader)
      throws IOException {
    return of(CERTIFICATE, description, files, loader);
  }

  /** The same for files that hold another kind of thing than certificates, such as "key". */
  public static <T> ReloadingValue<T> of(
      String kind, String description, List<Path> files, Maker<T> loader) throws IOException {
    List<Path> given = files.stream().filter(Objects::nonNull).toList();
    return new ReloadingValue<>(
        kind, description, given, () -> given.stream().map(FileStamp::of).toList(), loader);
  }

  /** The same for a value that is made from others, and again when one of them has changed. */
  static <T> ReloadingValue<T> derived(
      String description, List<ReloadingValue<?>> sources, Maker<T> loader) throws IOException {
    return new ReloadingValue<>(
        CERTIFICATE,
        description,
        sources.stream().flatMap(source -> source.files.stream()).toList(),
        () -> sources.stream().map(ReloadingValue::current).toList(),
        loader);
  }

  /** The current value; the previous one if the files are invalid now. */
  public T current() {
    Object stamp = stamps.get();
    State<T> seen = state;
    return seen.isCurrent(stamp) ? seen.value() : reload(stamp);
  }

  /** The value as of the last {@link #current}, without a look at the files. */
  T last() {
    return state.value();
  }

  /** How often the value has been replaced. */
  int reloads() {
    return reloads.get();
  }

  /** Why the last attempt to load the value failed. */
  Optional<String> error() {
    return Optional.ofNullable(state.error());
  }

  private synchronized T reload(Object stamp) {
    State<T> old = state;
    if (old.isCurrent(stamp)) {
      return old.value(); // another thread has reloaded the value
    }
    try {
      state = new State<>(stamp, loader.load(), null);
      reloads.incrementAndGet();
      LOG.info("reloaded " + kind + " files", "for", description, "files", names());
    } catch (IOException | RuntimeException e) {
      state = new State<>(stamp, old.value(), String.valueOf(e.getMessage()));
      if (!state.equals(old)) {
        LOG.warn(
            "failed to reload " + kind + " files; keeping the previous " + kind + "s",
            "for",
            description,
            "files",
            names(),
            "error",
            state.error());
      }
    }
    return state.value();
  }

  private String names() {
    return String.join(",", files.stream().map(Path::toString).toList());
  }
}
