package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2LongHashMap;

/**
 * The leases and the keys attached to them: replicated data, without expiry times. Only for the
 * apply thread, except {@link #keysOf}, {@link #allKeysMatch} and {@link #keyCount}.
 */
public final class LeaseTable {

  private static final int TTL = 0;

  private final LeaseRows rows = new LeaseRows(1);

  private final LeaseRows stamps = new LeaseRows(1);
  private int positiveStamps;

  private final LeaseRows dates = new LeaseRows(1);

  /** Checkpoints of remaining times; few leases have one, if any. */
  private final Long2LongHashMap remaining = new Long2LongHashMap(0);

  /** Has the keys of the leases; set once, before the store is opened. */
  private KeyIndex index;

  LeaseTable() {}

  /** Sets the index that holds the keys. The leases are loaded before it. */
  void connect(KeyIndex keys) {
    index = keys;
  }

  KeyIndex index() {
    return index;
  }

  Attachments attachments() {
    return index.attachments();
  }

  /** The heap that the leases take, without their keys. */
  long heapBytes() {
    return rows.heapBytes()
        + stamps.heapBytes()
        + dates.heapBytes()
        + 2L * Long.BYTES * remaining.capacity();
  }

  /** The heap that the leases and the index take. */
  HeapUsage heapUsage() {
    return new HeapUsage(index.heapBytes(), attachments().heapBytes(), heapBytes());
  }

  /** Whether a lease with this id exists. */
  public boolean contains(long id) {
    return rows.find(id);
  }

  /** The lease with this id, or null. */
  public Lease get(long id) {
    return rows.find(id) ? new Lease(id, rows.get(TTL), remaining.get(id)) : null;
  }

  /**
   * A number that the store's user keeps with a lease, such as the time of its last renewal; 0 if
   * there is none. A checkpoint of the lease removes it.
   */
  public long stamp(long id) {
    return stamps.find(id) ? stamps.get(0) : 0;
  }

  /**
   * The wall-clock time that the store's user keeps with a lease; 0 if there is none. A checkpoint
   * of the lease removes it.
   */
  public long date(long id) {
    return dates.find(id) ? dates.get(0) : 0;
  }

  /** Whether any lease has a stamp above 0. */
  public boolean hasPositiveStamps() {
    return positiveStamps > 0;
  }

  /** The ids of the leases with a stamp, in ascending order. */
  public long[] stampedIds() {
    long[] ids = stamps.ids();
    Arrays.sort(ids);
    return ids;
  }

  private void setStamp(long id, long stamp) {
    positiveStamps += (stamp > 0 ? 1 : 0) - (stamp(id) > 0 ? 1 : 0);
    setUnlessZero(stamps, id, stamp);
  }

  private static void setUnlessZero(LeaseRows numbers, long id, long number) {
    if (number == 0) {
      numbers.remove(id);
    } else {
      numbers.add(id);
      numbers.set(0, number);
    }
  }

  /**
   * The keys attached to a lease, in unsigned byte order; empty for an unknown lease. Any thread.
   */
  public List<byte[]> keysOf(long id) {
    return attachments().keysOf(id);
  }

  /**
   * Whether all keys of a lease pass a test; true for an unknown lease. The result is kept up to
   * date as keys come and go, so asking again with an equal test does not visit them. Any thread.
   *
   * @param test a quick, pure function; later writes call it, too
   * @param generation a new value releases the tests of earlier calls
   */
  public boolean allKeysMatch(long id, Predicate<byte[]> test, long generation) {
    return attachments().allMatch(id, test, generation);
  }

  /** The number of keys attached to a lease; 0 for an unknown lease. Any thread. */
  public int keyCount(long id) {
    return attachments().count(id);
  }

  /**
   * Sets the listener for leases that lose their last key to a put or a delete. It is called in the
   * middle of that write, and must not change the store. An installed snapshot has a new table.
   */
  public void onEmptied(LongConsumer listener) {
    attachments().onEmptied(listener);
  }

  /** All leases by ascending id. */
  public List<Lease> all() {
    long[] ids = rows.ids();
    Arrays.sort(ids);
    List<Lease> all = new ArrayList<>(ids.length);
    for (long id : ids) {
      all.add(get(id));
    }
    return all;
  }

  /** The number of leases. */
  public int size() {
    return rows.size();
  }

  /** Adds a lease, or replaces its data and keeps its keys. */
  void set(Lease lease, long stamp, long date) {
    setStamp(lease.id(), stamp);
    setUnlessZero(dates, lease.id(), date);
    rows.add(lease.id());
    rows.set(TTL, lease.ttlSeconds());
    if (lease.remainingTtlSeconds() != 0) {
      remaining.put(lease.id(), lease.remainingTtlSeconds());
    } else if (!remaining.isEmpty()) {
      remaining.remove(lease.id());
    }
  }

  /**
   * Removes a lease, and returns its keys in unsigned byte order, which the caller has to detach.
   */
  List<byte[]> remove(long id) {
    rows.remove(id);
    setStamp(id, 0);
    dates.remove(id);
    remaining.remove(id);
    return keysOf(id);
  }

  /**
   * Attaches a key of the index to a lease and detaches it from any other; lease 0, or one that
   * does not exist, only detaches it.
   */
  void attach(byte[] key, long leaseId) {
    index.attach(key, rows.find(leaseId) ? leaseId : 0);
  }
}
