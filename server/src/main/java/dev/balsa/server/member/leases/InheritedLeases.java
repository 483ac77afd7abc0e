package dev.balsa.server.member.leases;

import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/**
 * The leases that a new leader has taken over and not yet queued for expiry. It queues a few in
 * each turn, because writes and linearizable reads wait meanwhile, and a million leases take more
 * than a second. Not thread-safe.
 */
final class InheritedLeases {

  /** The most leases that may expire in one second; the rest move to the following seconds. */
  static final int MAX_EXPIRIES_PER_SECOND = 750;

  /** What the new leader knows about each lease. */
  interface Terms {

    /** How long the lease lasts after the change of leader, unless it is renewed. */
    long leftNanos(long id);

    /** Whether its next renewal must be committed. */
    boolean isCheckpointed(long id);

    /** Whether all leases start again at once, so that their expiries have to be spread. */
    boolean restartsAll();
  }

  private final long[] ids;
  private final Terms terms;
  private final long startNanos;
  private int next;

  /** By second, how many leases expire in it. */
  private final Long2LongHashMap expiries = new Long2LongHashMap(0);

  /** By a lease's own time, the second that the last such lease got; those between are full. */
  private final Long2LongHashMap lastSecond = new Long2LongHashMap(0);

  /**
   * @param startNanos when the leader changed
   */
  InheritedLeases(long[] ids, Terms terms, long startNanos) {
    this.ids = ids;
    this.terms = terms;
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
    long leftNanos = terms.leftNanos(id);
    if (!terms.restartsAll()) {
      return startNanos + leftNanos;
    }
    long own = TimeUnit.NANOSECONDS.toSeconds(leftNanos);
    long second = Math.max(own, lastSecond.get(own));
    while (expiries.get(second) >= MAX_EXPIRIES_PER_SECOND) {
      second++;
    }
    expiries.put(second, expiries.get(second) + 1);
    if (second > own) {
      lastSecond.put(own, second);
    }
    return startNanos + leftNanos + TimeUnit.SECONDS.toNanos(second - own);
  }

  boolean isCheckpointed(long id) {
    return terms.isCheckpointed(id);
  }
}
