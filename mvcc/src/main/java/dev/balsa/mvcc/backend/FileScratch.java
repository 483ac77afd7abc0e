package dev.balsa.mvcc.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Scratch space in an unlinked file. The operating system keeps its content in the page cache while
 * memory is free and writes it to disk otherwise: it uses only free memory, and the process itself
 * stays small.
 *
 * <p>Errors of the file are harmless: a new file is created, and the lost content is read from the
 * backend again.
 */
final class FileScratch implements ScratchSpace {

  /** The name of the file between its creation and its immediate deletion. */
  private static final String NAME = "scratch.tmp";

  /**
   * For shorter values, a native read with its copy is not faster than other ways to get the value.
   */
  private static final int MIN_PIECE_BYTES = 512;

  /** At most {@code 1 / FREE_SPACE_DIVISOR} of the disk's free space may be used. */
  private static final int FREE_SPACE_DIVISOR = 10;

  /** Content beyond this size would hardly stay in the page cache. */
  private static final long MAX_BYTES = 8L << 30;

  /** Extra space, so that a small store does not have to free space while it grows. */
  private static final long HEADROOM_BYTES = 64L << 20;

  /** Limits the write rate, so that writing this file to disk does not delay syncs of the log. */
  private static final long BYTES_PER_SECOND = 16L << 20;

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final Path directory;
  private final LongSupplier storeBytes;
  private final LongSupplier nanoTime;
  private final EarlyWriteback writeback;

  /** The time up to which the write rate is used up. Guarded by this object. */
  private long paceNanos;

  /**
   * Null before the first write, after an error, and after closing. Written while holding this
   * object's lock.
   */
  private volatile FileChannel file;

  private boolean closed;

  /**
   * Does not create the file yet.
   *
   * @param storeBytes the size of the store: twice that holds all of it and the replaced versions
   * @param nanoTime a monotonic clock
   * @param background syncs the file, because its writers are reads that must not wait
   */
  FileScratch(
      Path directory,
      LongSupplier storeBytes,
      LongSupplier nanoTime,
      Consumer<Runnable> background) {
    this.directory = directory;
    this.storeBytes = storeBytes;
    this.nanoTime = nanoTime;
    this.paceNanos = nanoTime.getAsLong();
    this.writeback = new EarlyWriteback(background, failure -> clear());
  }

  @Override
  public long availableBytes() {
    try {
      long taken = sizeBytes();
      long free = Files.getFileStore(directory).getUsableSpace();
      long wanted = Math.min(MAX_BYTES, 2 * storeBytes.getAsLong() + HEADROOM_BYTES);
      return Math.min(wanted, (free + taken) / FREE_SPACE_DIVISOR);
    } catch (IOException e) {
      return 0;
    }
  }

  @Override
  public long sizeBytes() {
    FileChannel now = file;
    try {
      return now == null ? 0 : now.size();
    } catch (IOException e) {
      return 0; // it is being closed
    }
  }

  @Override
  public int minValueBytes() {
    return MIN_PIECE_BYTES;
  }

  /** Allows writes within the rate limit; up to a second of unused rate is carried over. */
  @Override
  public synchronized boolean tryAcquire(int bytes) {
    long now = nanoTime.getAsLong();
    if (paceNanos - now > 0) {
      return false;
    }
    long from = now - paceNanos > NANOS_PER_SECOND ? now - NANOS_PER_SECOND : paceNanos;
    paceNanos = from + bytes * NANOS_PER_SECOND / BYTES_PER_SECOND;
    return true;
  }

  @Override
  public boolean write(ByteBuffer bytes, long at, long position) {
    try {
      FileChannel now = opened();
      if (now == null) {
        return false;
      }
      long to = at;
      while (bytes.hasRemaining()) {
        to += now.write(bytes, to);
      }
      writeback.wrote(now, to - at);
      return true;
    } catch (IOException e) {
      clear();
      return false;
    }
  }

  private FileChannel opened() throws IOException {
    FileChannel now = file;
    return now != null ? now : open();
  }

  private synchronized FileChannel open() throws IOException {
    if (file == null && !closed) {
      Path name = directory.resolve(NAME);
      Files.deleteIfExists(name);
      file =
          FileChannel.open(
              name,
              Set.of(
                  StandardOpenOption.CREATE_NEW,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE));
    }
    return file;
  }

  @Override
  public boolean read(ByteBuffer target, long at, long position) {
    FileChannel now = file;
    if (now == null) {
      return false;
    }
    try {
      for (long from = at; target.hasRemaining(); ) {
        int count = now.read(target, from);
        if (count < 0) {
          return false;
        }
        from += count;
      }
      return true;
    } catch (IOException e) {
      clear(); // an interrupted thread has closed it, or the disk fails
      return false;
    }
  }

  @Override
  public synchronized void clear() {
    FileChannel old = file;
    file = null;
    if (old != null) {
      try {
        old.close();
      } catch (IOException e) {
        closed = true; // do not use a disk on which not even closing works
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    clear();
  }
}
