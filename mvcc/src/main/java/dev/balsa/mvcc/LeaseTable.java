package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The leases and the keys attached to them: replicated data, without expiry times. Only for the
 * apply thread, except {@link #keysOf} and {@code attachments}.
 */
public final class LeaseTable {

  private static final int TTL = 0;

  private final LeaseRows rows = new LeaseRows(1);

  private final LeaseRows stamps = new LeaseRows(1);
  private int positiveStamps;

  /** Checkpoints of remaining times; few leases have one, if any. */
  private final Long2LongHashMap remaining = new Long2LongHashMap(0);

  /**
   * The keys of each lease that has any. The apply thread changes it and its values under its own
   * monitor, and other threads read it there.
   */
  private final Long2ObjectHashMap<Holder> holders = new Long2ObjectHashMap<>();

  /** Read by the thread that saves the index, while the apply thread changes it. */
  private final ConcurrentSkipListMap<byte[], Holder> byKey =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  LeaseTable() {}

  /** A key attached to a lease. */
  record Attachment(byte[] key, long leaseId) {}

  /** The keys of a lease in unsigned byte order. */
  private record Holder(long leaseId, TreeSet<byte[]> keys) {}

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
    if (stamp == 0) {
      stamps.remove(id);
    } else {
      stamps.add(id);
      stamps.set(0, stamp);
    }
  }

  /**
   * The keys attached to a lease, in unsigned byte order; empty for an unknown lease. Any thread.
   */
  public List<byte[]> keysOf(long id) {
    synchronized (holders) {
      Holder holder = holders.get(id);
      return holder == null ? List.of() : List.copyOf(holder.keys);
    }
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

  /**
   * The keys attached to leases, in unsigned byte order. Any thread: an attachment that does not
   * change during the iteration is returned; one that changes may be returned in its old or its new
   * state.
   */
  Iterable<Attachment> attachments() {
    return () -> {
      Iterator<Map.Entry<byte[], Holder>> entries = byKey.entrySet().iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          return entries.hasNext();
        }

        @Override
        public Attachment next() {
          Map.Entry<byte[], Holder> entry = entries.next();
          return new Attachment(entry.getKey(), entry.getValue().leaseId);
        }
      };
    };
  }

  /** Adds a lease, or replaces its data and keeps its keys. */
  void set(Lease lease, long stamp) {
    setStamp(lease.id(), stamp);
    rows.add(lease.id());
    rows.set(TTL, lease.ttlSeconds());
    if (lease.remainingTtlSeconds() != 0) {
      remaining.put(lease.id(), lease.remainingTtlSeconds());
    } else if (!remaining.isEmpty()) {
      remaining.remove(lease.id());
    }
  }

  void remove(long id) {
    rows.remove(id);
    setStamp(id, 0);
    remaining.remove(id);
    Holder holder;
    synchronized (holders) {
      holder = holders.remove(id);
    }
    if (holder != null) {
      holder.keys.forEach(key -> byKey.remove(key));
    }
  }

  /**
   * Attaches a key to a lease and detaches it from any other; lease 0, or one that does not exist,
   * only detaches it.
   */
  void attach(byte[] key, long leaseId) {
    if (leaseId == 0 && holders.isEmpty()) {
      return;
    }
    Holder before = byKey.get(key);
    if (before == null ? !rows.find(leaseId) : before.leaseId == leaseId) {
      return;
    }
    synchronized (holders) {
      move(key, before, leaseId);
    }
  }

  private void move(byte[] key, Holder before, long leaseId) {
    if (rows.find(leaseId)) {
      Holder after =
          holders.computeIfAbsent(
              leaseId, id -> new Holder(id, new TreeSet<>(Arrays::compareUnsigned)));
      after.keys.add(key);
      byKey.put(key, after); // atomic: a concurrent reader finds the key on one of the two leases
    } else {
      byKey.remove(key);
    }
    if (before != null) {
      before.keys.remove(key);
      if (before.keys.isEmpty()) {
        holders.remove(before.leaseId);
      }
    }
  }
}
