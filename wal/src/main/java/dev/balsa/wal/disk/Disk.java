package dev.balsa.wal.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system interface of the log, and its only access to data that survives a crash.
 *
 * <p>Guarantee: synced data survives a crash. That holds for a file's bytes after {@link
 * DiskFile#sync}, and for names (created, renamed, deleted) only after {@link #syncDirectory} of
 * the directory that holds them; syncing a file says nothing about its name.
 *
 * <p>{@link FileDisk} is the implementation for production. {@code SimulatedDisk}, for tests, loses
 * everything that this contract allows to be lost.
 *
 * <p>Thread-safety: a disk may be shared; one file belongs to one thread at a time.
 */
public interface Disk {

  /** The access mode of an open file. */
  enum Access {
    /** An existing file, read-only. */
    READ,
    /** An existing file, for reading and writing. */
    WRITE,
    /** A new, empty file, for reading and writing; fails if the name exists. */
    CREATE
  }

  /**
   * Opens a file.
   *
   * @throws java.nio.file.NoSuchFileException if the file must exist and does not
   * @throws java.nio.file.FileAlreadyExistsException if the file must be new and exists
   */
  DiskFile open(Path file, Access access) throws IOException;

  /** Whether a file or directory of this name exists. */
  boolean exists(Path path) throws IOException;

  /** The names in a directory, sorted. */
  List<String> list(Path directory) throws IOException;

  /** Creates a directory and its missing parents. */
  void createDirectories(Path directory) throws IOException;

  /** Renames a file or directory atomically; replaces a file or an empty directory. */
  void rename(Path from, Path to) throws IOException;

  /** Whether a rename may replace an open file; Windows does not allow it. */
  default boolean replacesOpenFiles() {
    return true;
  }

  /** How much more may be stored below a directory; the maximum if there is no limit. */
  default long usableBytes(Path directory) throws IOException {
    return Long.MAX_VALUE;
  }

  /** Gives a file that root has created to the owner of its directory. */
  default void inheritOwner(Path file) throws IOException {}

  /** Removes a file or an empty directory. */
  void delete(Path path) throws IOException;

  /** Makes the names in a directory durable. */
  void syncDirectory(Path directory) throws IOException;
}
