package dev.balsa.server.member.leases;

/**
 * Marks the leases that the Java client shares among expiring keys, and that the leader therefore
 * revokes when they are empty.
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

  /** Whether a lease has the mark. */
  static boolean isPooled(long id, long ttlSeconds) {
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
