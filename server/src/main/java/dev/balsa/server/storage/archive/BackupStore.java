package dev.balsa.server.storage.archive;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Where backups and the archived log are kept: a directory, or a prefix in a bucket. Files are
 * written once, and appear under their name only when they are complete and durable. Thread-safe.
 *
 * <p>{@link Object#toString} gives the location as the operator wrote it.
 */
public interface BackupStore extends AutoCloseable {

  /** The name of the location itself. */
  String ITSELF = "";

  /** A file that is being written. It belongs to one thread. */
  interface Upload extends Closeable {

    /** Receives the content. Closing it does not finish the file. */
    OutputStream out();

    /** The number of bytes written. */
    long sizeBytes();

    /** Makes the file durable and gives it its name, replacing a file of that name. */
    void commit() throws IOException;

    /** Removes what was written, unless it was committed. */
    @Override
    void close() throws IOException;
  }

  /** The names of all files; empty if there is no directory yet. */
  List<String> list() throws IOException;

  /** The names that begin with a prefix and sort after another name. */
  default List<String> list(String prefix, String after) throws IOException {
    return list().stream()
        .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
        .toList();
  }

  /** The sizes of these files, without those that are missing or out of reach. */
  Map<String, Long> sizes(Set<String> names) throws IOException;

  /**
   * Reads a file.
   *
   * @throws java.nio.file.NoSuchFileException if it does not exist
   * @throws UnreadableFileException if the store refuses this file
   */
  InputStream open(String name) throws IOException;

  /**
   * When the location itself was written, if it is a file and no folder. That file has the name
   * {@link #ITSELF}.
   */
  Optional<Instant> timeAsFile() throws IOException;

  /** The size of a file. */
  long sizeBytes(String name) throws IOException;

  /**
   * Starts a file.
   *
   * @param temporaryName its name until it is complete, in stores that need one; no other writer
   *     may use it at the same time
   */
  Upload create(String name, String temporaryName) throws IOException;

  /** Removes the remains of interrupted uploads whose final names match. */
  void deleteUnfinished(Predicate<String> names) throws IOException;

  /** Removes a file, unless it is already gone. */
  void delete(String name) throws IOException;

  /** The path of a file. Unless the store {@link #isLocal}, it only serves as a name. */
  Path path(String name);

  /** Whether the files are in the file system. */
  boolean isLocal();

  /** Makes running and later calls fail, as far as that is possible. Idempotent. */
  @Override
  void close();
}
