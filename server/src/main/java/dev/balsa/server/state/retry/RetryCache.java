package dev.balsa.server.state.retry;

import dev.balsa.api.WriteId;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The outcome of the last write in each slot. It follows from the log alone, so its limits are part
 * of cluster format 3. Apply thread only, except for {@link #ticket}; changes happen inside the
 * store's open batch, which has to end with {@link #save}.
 */
public final class RetryCache {
  /** What to do with an attempt. */
  public enum Verdict {
    EXECUTE,
    REPLAY,
    REFUSE
  }

  static final long MAX_WEIGHT = 4 << 20;
  static final long RETENTION_SECONDS = 600;
  static final long MAX_STEP_SECONDS = 60;

  private static final int HEADER_BYTES = 4 * Long.BYTES;

  private final Store store;
  private final Map<Long, WriteRecord> bySlot = new HashMap<>();
  private RecordPages pages = new RecordPages();
  private boolean headerChanged;

  /** 0 until the cache is started. */
  private volatile long epoch;

  private volatile long position;
  private long horizon;
  private long weight;

  /** The seconds that the log has shown to pass while there were records. */
  private long clock;

  private long loggedSecond;

  /** An empty cache; {@link #reload} reads the store. */
  public RetryCache(Store store) {
    this.store = store;
  }

  /**
   * Reads the cache from the store, also after a snapshot has replaced its contents.
   *
   * @throws IllegalArgumentException if a record is damaged
   */
  public void reload() {
    bySlot.clear();
    pages = new RecordPages();
    weight = 0;
    byte[] headerKey = RetryCodec.headerKey();
    byte[] stored = store.getAux(Space.META, headerKey);
    if (stored != null && stored.length != HEADER_BYTES) {
      throw new IllegalArgumentException("the header of the retry cache is damaged");
    }
    store.scanAux(
        Space.META,
        (key, value) -> {
          if (RetryCodec.ownsKey(key) && key.length > headerKey.length) {
            RetryCodec.decodePage(value).forEach(this::add);
          }
          return true;
        });
    pages.drainChanges((records, page) -> {}); // the store has them already
    ByteBuffer header = ByteBuffer.wrap(stored == null ? new byte[HEADER_BYTES] : stored);
    long storedEpoch = header.getLong();
    horizon = header.getLong();
    clock = header.getLong();
    loggedSecond = header.getLong();
    position = bySlot.isEmpty() ? horizon : pages.lastPosition();
    epoch = storedEpoch;
  }

  /** Deletes the cache from a restored store, which makes all earlier tickets invalid. */
  public static void deleteFrom(Store store) {
    store.scanAux(
        Space.META,
        (key, value) -> {
          if (RetryCodec.ownsKey(key)) {
            store.deleteAux(Space.META, key);
          }
          return true;
        });
  }

  /** Starts the cache with a number that no other history has, unless it has an epoch. */
  public void start(long unique) {
    if (epoch == 0) {
      epoch = unique;
      headerChanged = true;
    }
  }

  /** The current epoch and position with the given slot; empty before the start. Any thread. */
  public Optional<WriteId> ticket(long slot) {
    return epoch == 0 ? Optional.empty() : Optional.of(new WriteId(epoch, position, slot, 0));
  }

  /** Decides on an attempt, by the table in the package's documentation. */
  public Verdict judge(WriteId id, String user) {
    if (epoch == 0 || id.epoch() != epoch || id.position() > position) {
      return Verdict.REFUSE;
    }
    WriteRecord last = lastIn(id.slot());
    if (last == null) {
      return id.position() < horizon ? Verdict.REFUSE : Verdict.EXECUTE;
    } else if (!last.user().equals(user) || id.sequence() < last.sequence()) {
      return Verdict.REFUSE;
    }
    return id.sequence() == last.sequence() ? Verdict.REPLAY : Verdict.EXECUTE;
  }

  /** The record of a slot; null if it has none. */
  public WriteRecord lastIn(long slot) {
    return bySlot.get(slot);
  }

  /** Records the outcome of a write whose verdict was {@link Verdict#EXECUTE}. */
  public void record(WriteId id, String user, int kind, long[] outcome) {
    long next = position + 1;
    add(new WriteRecord(next, id.slot(), id.sequence(), clock, user, kind, outcome));
    position = next;
    while (weight > MAX_WEIGHT) {
      evictOldest();
    }
  }

  /**
   * Takes the time of a log entry, in seconds since 1970, and evicts the records that are too old.
   */
  public void advanceTo(long second) {
    if (bySlot.isEmpty()) {
      return;
    }
    clock += Math.max(0, Math.min(MAX_STEP_SECONDS, second - loggedSecond));
    loggedSecond = second;
    headerChanged = true;
    while (!bySlot.isEmpty() && clock - pages.oldest().second() > RETENTION_SECONDS) {
      evictOldest();
    }
  }

  private void add(WriteRecord record) {
    pages.add(record);
    weight += record.weight();
    WriteRecord acknowledged = bySlot.put(record.slot(), record);
    if (acknowledged != null) {
      unlink(acknowledged);
    }
  }

  private void evictOldest() {
    WriteRecord oldest = pages.oldest();
    bySlot.remove(oldest.slot());
    unlink(oldest);
    horizon = oldest.position();
    headerChanged = true;
  }

  private void unlink(WriteRecord record) {
    pages.remove(record);
    weight -= record.weight();
  }

  /** Writes the changes into the open batch. The result does not depend on where batches end. */
  public void save() {
    if (headerChanged) {
      ByteBuffer header =
          ByteBuffer.allocate(HEADER_BYTES)
              .putLong(epoch)
              .putLong(horizon)
              .putLong(clock)
              .putLong(loggedSecond);
      store.putAux(Space.META, RetryCodec.headerKey(), header.array());
      headerChanged = false;
    }
    pages.drainChanges(this::savePage);
  }

  private void savePage(List<WriteRecord> records, long page) {
    if (records.isEmpty()) {
      store.deleteAux(Space.META, RetryCodec.pageKey(page));
    } else {
      store.putAux(Space.META, RetryCodec.pageKey(page), RetryCodec.encodePage(records));
    }
  }
}
