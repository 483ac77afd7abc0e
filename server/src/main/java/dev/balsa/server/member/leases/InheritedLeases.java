package dev.balsa.server.member.leases;

import dev.balsa.mvcc.Lease;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.agrona.collections.Long2LongHashMap;

/**
 * The leases that a new leader has taken over and not yet queued for expiry. It queues a few in
 * each turn, because writes and linearizable reads wait meanwhile, and a million leases take more
 * than a second. Not thread-safe.
 */
final class InheritedLeases {

  /** The most leases that may expire in one second; the rest move to the following seconds. */
  static final int MAX_EXPIRIES_PER_SECOND = 750;

  private final long[] ids;
  private final LongFunction<Lease> stored;
  private final long startNanos;
  private int next;

  /** By second, how many leases expire in it. */
  private final Long2LongHashMap expiries = new Long2LongHashMap(0);

  /** By a lease's own time, the second that the last such lease got; those between are full. */
  private final Long2LongHashMap lastSecond = new Long2LongHashMap(0);

  /**
   * @param stored finds a lease in the store, which knows its last checkpoint
   * @param startNanos when the time of all of them starts again
   */
  InheritedLeases(long[] ids, LongFunction<Lease> stored, long startNanos) {
    this.ids = ids;
    this.stored = stored;
    this.startNanos = startNanos;
  }

  boolean hasNext() {
    return next < ids.length;
  }

  /** The ID of the next lease, which may have been renewed or revoked since. */
  long nextId() {
    return ids[next++];
  }

  /** Chooses when a lease expires unless it is renewed. */
  long chooseDeadlineNanos(long id) {
    Lease lease = stored.apply(id);
    long own = lease.remainingTtlSeconds() > 0 ? lease.remainingTtlSeconds() : lease.ttlSeconds();
    long second = Math.max(own, lastSecond.get(own));
    while (expiries.get(second) >= MAX_EXPIRIES_PER_SECOND) {
      second++;
    }
    expiries.put(second, expiries.get(second) + 1);
    if (second > own) {
      lastSecond.put(own, second);
    }
    return startNanos + TimeUnit.SECONDS.toNanos(second);
  }
}
