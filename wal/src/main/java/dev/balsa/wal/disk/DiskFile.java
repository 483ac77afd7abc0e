package dev.balsa.wal.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * An open file. Positions are in bytes from the start; there is no cursor.
 *
 * <p>After an operation that changes the file has thrown, the content on disk is unknown. In
 * particular, {@link #sync} must not be retried: the kernel reports lost pages once and then
 * forgets them.
 */
public interface DiskFile extends Closeable {

  /** The name under which the file was opened, or that {@link #isNamed} has last confirmed. */
  Path path();

  /**
   * The unit that a crash leaves either old or new: the content of a sector, counted from the start
   * of the file.
   */
  default int sectorBytes() {
    return 512;
  }

  /**
   * Whether a name leads to this file now. An open file goes on working after it was deleted or
   * replaced, but what is written to it is lost. True on a disk that no other program can change.
   */
  default boolean isNamed(Path name) throws IOException {
    return true;
  }

  /** The file's length. */
  long sizeBytes() throws IOException;

  /**
   * Reads until the target is full or the file ends.
   *
   * @return the number of bytes read; 0 at or beyond the end
   */
  int read(ByteBuffer target, long position) throws IOException;

  /** Writes all remaining bytes of the source; extends the file if it is shorter. */
  void write(ByteBuffer source, long position) throws IOException;

  /**
   * Fills a range with zeros that are really allocated on disk, so that later writes to it change
   * no metadata and their sync needs no journal commit.
   */
  void preallocate(long from, long to) throws IOException;

  /** Truncates the file, or extends it with zeros that may be sparse. */
  void resize(long sizeBytes) throws IOException;

  /** Makes bytes and length durable (fdatasync). */
  void sync() throws IOException;

  /**
   * Tries to take the exclusive lock of this file, which is held until the file is closed.
   *
   * @return false if the lock is already held, in this process or another
   */
  boolean tryLock() throws IOException;

  @Override
  void close() throws IOException;
}
