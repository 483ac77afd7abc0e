package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An ordered byte store with atomic batches. A batch is visible to readers when {@link #write}
 * returns and durable when a later {@link #flush} returns. After a crash, the content is that of a
 * prefix of the written batches, the same one for all spaces, and includes at least everything
 * flushed.
 *
 * <p>One thread writes; reads, {@link #flush}, {@link #checkpoint} and the sizes may be called from
 * any thread. The backend does not keep arrays passed in; callers may keep returned arrays but must
 * not modify them. Every method throws {@link MvccException}: CORRUPT for damage, STORAGE for
 * errors of the engine or the disk, CLOSED after {@link #close}.
 */
public interface Backend extends AutoCloseable {

  /** Receives records in key order and returns whether to continue. */
  @FunctionalInterface
  interface Visitor {
    boolean visit(byte[] key, byte[] value);
  }

  /** The value stored under {@code key}, or null. */
  byte[] get(Space space, byte[] key);

  /** What {@link #get} returns for each of these keys of {@link Space#KEY}; may be cheaper. */
  default List<byte[]> getVersions(List<byte[]> keys) {
    return getVersions(keys, Long.MAX_VALUE);
  }

  /**
   * The same for the first keys: at least one, and no more once the values have reached this size.
   */
  default List<byte[]> getVersions(List<byte[]> keys, long maxBytes) {
    List<byte[]> values = new ArrayList<>(keys.size());
    for (long bytes = 0; values.size() < keys.size() && (bytes < maxBytes || values.isEmpty()); ) {
      byte[] value = get(Space.KEY, keys.get(values.size()));
      values.add(value);
      bytes += value == null ? 0 : value.length;
    }
    return values;
  }

  /**
   * Visits the records with {@code from <= key < to} in unsigned byte order, as of the call or
   * later; records of a batch written during the scan may or may not be visited.
   *
   * @param from the first key, or null for the first of the space
   * @param to the key to stop before, or null for the end of the space
   */
  void scan(Space space, byte[] from, byte[] to, Visitor visitor);

  /**
   * Applies the whole batch. If it throws, the state is unknown and the backend must not be used
   * any more.
   */
  void write(Batch batch);

  /**
   * Whether a few hundred more deletions in {@link Space#KEY} would delay no other write. If not,
   * they should wait for the flush that is under way. For the writer, before each such batch.
   */
  default boolean takesDeletions() {
    return true;
  }

  /** Makes every batch durable whose {@link #write} returned before this call. */
  void flush();

  /**
   * Writes a consistent copy of the current content into {@code directory}, which must not exist
   * yet.
   */
  void checkpoint(Path directory);

  /** Takes a snapshot of the current content for long reads, while writes continue. Not a copy. */
  BackendSnapshot snapshot();

  /**
   * Reclaims the space of deleted records while reads and writes continue. May take long if much
   * was deleted, and is fast otherwise.
   *
   * @param historyRecords records of {@link Space#KEY} that were not deleted
   */
  void defragment(long historyRecords);

  /**
   * Reclaims space after many deletions if that costs little compared with what it frees. May take
   * a moment.
   */
  default void giveBack() {}

  /**
   * Rewrites some of the files of which flushed deletions have made about half useless. May take
   * seconds.
   *
   * @param deletedBelow files that begin at or above this key of the history are left alone
   * @return whether to call it again after a while, also if nothing more is deleted
   */
  default boolean reclaimStep(byte[] deletedBelow) {
    return false;
  }

  /**
   * Removes deleted and overwritten records from all files, except those that open snapshots or
   * running scans read. Takes time proportional to the size.
   *
   * @param withHistory whether to include {@link Space#KEY}
   */
  default void purge(boolean withHistory) {}

  /** Whether the files that the last {@link #purge} replaced have been deleted. */
  default boolean isPurged() {
    return true;
  }

  /**
   * Prepares for closing: running and later calls of {@link #defragment}, {@link #giveBack} and
   * {@link #purge} end soon, with CLOSED. Does not wait for them. Idempotent.
   */
  default void stopMerging() {}

  /** Size in bytes of the files and of the records in memory that are not flushed yet. */
  long sizeBytes();

  /**
   * An estimate of the part of {@link #sizeBytes} used by records that were not deleted.
   *
   * @param historyRecords records of {@link Space#KEY} that were not deleted
   */
  long sizeInUseBytes(long historyRecords);

  /** Statistics of the engine under its own names; empty if it has none. */
  default Map<String, Long> statistics() {
    return Map.of();
  }

  /** Begins a pass that verifies the backend's files. Never blocks. */
  default FileCheck checkFiles() {
    return FileCheck.NONE;
  }

  /** The first damage that a read has met, if this backend records it. Never blocks. */
  default Optional<MvccException> damage() {
    return Optional.empty();
  }

  /**
   * Repeats the last read that the disk has refused, if this backend records it.
   *
   * @throws MvccException if it fails again
   */
  default void repeatFailedRead() {}

  /** Temporary space for data that may be lost; closed with the backend. */
  default ScratchSpace scratch() {
    return ScratchSpace.NONE;
  }

  /**
   * Releases everything without flushing, after the running calls have ended; for content that is
   * not needed any more. Idempotent, also with {@link #close}.
   */
  void discard();

  /** Flushes and releases everything, including native memory. Idempotent. */
  @Override
  void close();
}
