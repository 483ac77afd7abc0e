package dev.balsa.wal;

import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Preallocates disk space ahead of the writes by writing zeros to the current segment and then to
 * the next one.
 *
 * <p>Overwriting zeros that are already on disk changes no metadata, which makes a sync several
 * times cheaper. The work is done in steps between batches, so that no batch waits for a whole
 * segment; a log that hardly grows never touches the rest of its segment.
 *
 * <p>While batches are large, most zeros would only double what the disk has to write. They are
 * then written just before they are needed and without a sync: the next batch replaces many of them
 * before they reach the disk, and its sync covers the rest.
 *
 * <pre>
 *   current segment                        next segment (0.tmp, 1.tmp, 0.tmp, ...)
 *   |#########|00000000000000000000000|    |00000000|...................|
 *         position                               ahead
 * </pre>
 */
final class SegmentAllocator implements Closeable {

  private static final long STEP_BYTES = 1 << 20;

  /** From this average length on, batches are large. */
  static final long LARGE_BATCH_BYTES = 160 << 10;

  /** How far to preallocate ahead of large batches: a step is due half a step before the end. */
  private static final long AHEAD_OF_LARGE_BYTES = STEP_BYTES * 3 / 2;

  /** The last batch counts for one part of so many in the average. */
  private static final int AVERAGED_BATCHES = 8;

  private final Disk disk;
  private final Path directory;
  private final WalConfig config;

  private BooleanSupplier paused = () -> false;

  private DiskFile current;
  private long sequence;

  /** Where the last batch ended. */
  private long lastPosition;

  /** The average length of recent batches. */
  private long batchBytes;

  /** The current segment is allocated or written up to this position. */
  private long currentBytes;

  private DiskFile next;
  private long nextBytes;

  SegmentAllocator(Disk disk, Path directory, WalConfig config) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
  }

  /** Puts off the work that takes further syncs, while a condition holds. */
  void pauseWhile(BooleanSupplier condition) {
    paused = condition;
  }

  /** Whether the next segment has to begin, now that a batch ends at that position. */
  boolean isNextDue(long position) {
    return position >= config.segmentBytes()
        && (position / 2 >= config.segmentBytes() || !paused.getAsBoolean());
  }

  /** Starts preallocating in a segment that has nothing allocated after {@code position}. */
  void startIn(DiskFile segment, long segmentSequence, long position) {
    current = segment;
    sequence = segmentSequence;
    currentBytes = position;
    lastPosition = position;
  }

  /**
   * Does one step.
   *
   * @param position where the next record will be written
   * @return the work done; 0 if enough is preallocated
   */
  int doWork(long position) throws IOException {
    currentBytes = Math.max(currentBytes, position);
    if (position != lastPosition) {
      batchBytes += (Math.max(0, position - lastPosition) - batchBytes) / AVERAGED_BATCHES;
      lastPosition = position;
    }
    if (paused.getAsBoolean()) {
      return 0;
    }
    long ahead = config.allocateAheadBytes();
    long target = position + (hasLargeBatches() ? Math.min(ahead, AHEAD_OF_LARGE_BYTES) : ahead);
    if (isDue(currentBytes, target)) {
      currentBytes = step(current, currentBytes, Math.min(target, config.segmentBytes()));
      return 1;
    }
    long targetInNext = Math.min(target - config.segmentBytes(), config.segmentBytes());
    if (targetInNext <= 0) {
      return 0;
    }
    if (next == null) {
      createNext();
      return 1;
    }
    if (isDue(nextBytes, targetInNext)) {
      nextBytes = step(next, nextBytes, targetInNext);
      return 1;
    }
    return 0;
  }

  private boolean hasLargeBatches() {
    return batchBytes > LARGE_BATCH_BYTES;
  }

  /** A step costs a sync, so it must be full-sized, except the last one of a segment. */
  private boolean isDue(long allocated, long target) {
    long missing = Math.min(target, config.segmentBytes()) - allocated;
    return missing >= STEP_BYTES || (missing > 0 && target >= config.segmentBytes());
  }

  private long step(DiskFile file, long from, long limit) throws IOException {
    long to = Math.min(from + STEP_BYTES, limit);
    file.preallocate(from, to);
    if (!config.unsafeNoSync() && !hasLargeBatches()) {
      file.sync();
    }
    return to;
  }

  private void createNext() throws IOException {
    next = disk.open(nextPath(), Disk.Access.CREATE);
    next.resize(config.segmentBytes());
    if (!next.tryLock()) {
      throw new WalLockedException(nextPath());
    }
    nextBytes = 0;
  }

  /** The file of the next segment, still under its temporary name. */
  DiskFile next() throws IOException {
    if (next != null && !next.isNamed(nextPath())) { // a cleaner of temporary files has taken it
      close();
    }
    if (next == null) {
      createNext();
    }
    return next;
  }

  /** The file of the next segment if it is open, or else null. */
  DiskFile prepared() {
    return next;
  }

  Path nextPath() {
    return LogDirectory.preparedFile(directory, sequence + 1);
  }

  /** Makes the next segment the current one, after it was renamed. */
  void advance() {
    current = next;
    sequence++;
    currentBytes = nextBytes;
    lastPosition = 0;
    next = null;
  }

  @Override
  public void close() throws IOException {
    if (next != null) {
      next.close();
      LogDirectory.deleteIfExists(disk, nextPath());
      next = null;
    }
  }
}
