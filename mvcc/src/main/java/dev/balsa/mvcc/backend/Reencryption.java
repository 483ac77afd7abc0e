package dev.balsa.mvcc.backend;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;

/**
 * Rewrites the history of an {@link EncryptedBackend} in the form in which new versions are stored,
 * in small steps while the backend is in use, and then removes the old records from the files.
 * After a restart it starts over and skips what is done.
 *
 * <p>One thread calls {@link #step}; any thread reads the progress.
 */
public final class Reencryption {

  /** What a step has achieved. */
  public enum Progress {
    /** More steps are needed. */
    MORE,
    /** Old records are still being read, so their files cannot be removed yet. */
    WAITING,
    /** Everything has been rewritten, and the old keys are forgotten. */
    DONE
  }

  /** At most this many records are visited in a step ... */
  private static final int STEP_RECORDS = 16 << 10;

  /** ... and about this many bytes rewritten ... */
  private static final int STEP_BYTES = 1 << 20;

  /** ... in batches of so many records, during which other writes wait. */
  private static final int BATCH_RECORDS = 32;

  private final Backend raw;
  private final RecordCodec codec;
  private final SmallSpaces small;
  private final OpenSnapshots snapshots;
  private final Lock writing;

  /** The first record that has not been visited; null at the start. */
  private byte[] next;

  /** Older snapshots may contain old records; negative until all have been rewritten. */
  private long oldSnapshots = -1;

  private boolean purged;
  private final AtomicLong duplicateBytes = new AtomicLong();
  private volatile long revision;
  private volatile Progress progress;

  /**
   * @param writing held while other records are written
   */
  Reencryption(
      Backend raw, RecordCodec codec, SmallSpaces small, OpenSnapshots snapshots, Lock writing) {
    this.raw = raw;
    this.codec = codec;
    this.small = small;
    this.snapshots = snapshots;
    this.writing = writing;
    this.progress = codec.isSettled() ? Progress.DONE : Progress.MORE;
    if (progress == Progress.MORE) {
      raw.scan(
          Space.KEY,
          null,
          null,
          (key, value) -> {
            // An earlier run has rewritten an unknown part.
            duplicateBytes.set(codec.isCurrent(value) ? Long.MAX_VALUE / 2 : 0);
            return false;
          });
    }
  }

  /** An upper bound of the size of records whose old copies are still stored, too. */
  long duplicateBytes() {
    return duplicateBytes.get();
  }

  /** The result of the last step; DONE from the beginning if there is nothing to rewrite. */
  public Progress progress() {
    return progress;
  }

  /** The history up to this revision has been rewritten. */
  public long revision() {
    return revision;
  }

  /**
   * Does a part of the work. The last steps compact the whole store and take long.
   *
   * @throws dev.balsa.mvcc.MvccException CORRUPT, STORAGE; CLOSED if the backend is being closed
   */
  public Progress step() {
    if (progress == Progress.DONE) {
      return progress;
    }
    if (oldSnapshots < 0) {
      rewriteSome();
    } else if (!isPurged()) {
      progress = Progress.WAITING;
    } else {
      small.unmark(raw);
      raw.flush();
      codec.forgetOldKeys();
      progress = Progress.DONE;
    }
    return progress;
  }

  /** Whether the files contain no old records any more. */
  private boolean isPurged() {
    if (!purged && !snapshots.isAnyBefore(oldSnapshots)) {
      raw.purge(true);
      purged = true;
      duplicateBytes.set(0);
    }
    return purged && raw.isPurged();
  }

  private void rewriteSome() {
    List<byte[]> old = new ArrayList<>();
    int[] visited = {0};
    int[] bytes = {0};
    raw.scan(
        Space.KEY,
        next,
        null,
        (key, value) -> {
          next = Arrays.copyOf(key, key.length + 1); // the smallest key after this one
          if (!codec.isCurrent(value)) {
            old.add(key);
            bytes[0] += value.length;
          }
          return ++visited[0] < STEP_RECORDS && bytes[0] < STEP_BYTES;
        });
    for (int from = 0; from < old.size(); from += BATCH_RECORDS) {
      rewrite(old.subList(from, Math.min(old.size(), from + BATCH_RECORDS)));
    }
    if (visited[0] == 0) {
      raw.flush();
      oldSnapshots = snapshots.next();
    } else if (next.length > Long.BYTES) {
      revision = ByteBuffer.wrap(next).getLong();
    }
  }

  private void rewrite(List<byte[]> keys) {
    Batch batch = new Batch();
    writing.lock();
    try {
      for (byte[] key : keys) {
        byte[] value = raw.get(Space.KEY, key);
        if (value != null) { // otherwise a compaction has removed it
          byte[] plain = codec.decryptVersion(key, value);
          codec.putVersion(batch, key, plain, 0, plain.length);
        }
      }
      if (!batch.isEmpty()) {
        duplicateBytes.addAndGet(batch.sizeBytes());
        raw.write(batch);
      }
    } finally {
      writing.unlock();
    }
  }
}
