package dev.balsa.server.state.apply;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.LeaseTable;
import dev.balsa.mvcc.Store;

/**
 * Marks the leases that the Java client shares among expiring keys, and that the leader therefore
 * revokes when they are empty, or past their time by the wall clock.
 *
 * <p>The mark is in the ID, so it survives backups and earlier releases, which see an ordinary
 * lease: the lower 32 bits are a hash of the upper 31 and of the time to live. This is a format. A
 * member grants no other lease with the mark; one from etcd or an earlier release has it with a
 * probability of 2<sup>-32</sup>.
 */
public final class PooledLeases {

  private PooledLeases() {}

  /** An ID with the mark. */
  public static long id(long unique, long ttlSeconds) {
    return withMark(Math.max(1, mix(unique) >>> 33), ttlSeconds);
  }

  /** Whether a lease exists and has the mark. */
  public static boolean isPooled(LeaseTable leases, long id) {
    Lease lease = leases.get(id);
    return lease != null && isPooled(id, lease.ttlSeconds());
  }

  /**
   * Stores from when the time of a lease counts, if it has the mark.
   *
   * @param wallMillis must not be too early; not positive if unknown
   */
  public static void date(Store store, long id, long wallMillis) {
    if (isPooled(store.leases(), id)) {
      store.dateLease(id, Math.max(0, wallMillis));
    }
  }

  private static boolean isPooled(long id, long ttlSeconds) {
    return id >> 32 > 0 && id == withMark(id >> 32, ttlSeconds);
  }

  /** The time to live for any other lease: a second more than asked if it would have the mark. */
  public static long unmarkedTtl(long id, long ttlSeconds) {
    return isPooled(id, ttlSeconds) ? unmarkedTtl(id, ttlSeconds + 1) : ttlSeconds;
  }

  private static long withMark(long upper, long ttlSeconds) {
    return upper << 32 | mix(mix(upper) + ttlSeconds) >>> 32;
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
