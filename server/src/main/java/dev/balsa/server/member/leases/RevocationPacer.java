package dev.balsa.server.member.leases;

import java.util.function.LongConsumer;
import org.agrona.collections.Long2LongHashMap;

/**
 * Spreads the revocations of expired leases that have several keys over time. A revocation deletes
 * its keys in one step, and other requests wait meanwhile; with gaps between them, a request waits
 * for one at most. Apply thread only.
 *
 * <p>Smaller leases go first, so that a lock's session does not wait behind a million keys; a large
 * one is passed only for a limited time.
 */
final class RevocationPacer {

  /** 50,000 keys a second, which take about a fifth of the apply thread. */
  private static final long NANOS_PER_KEY = 20_000;

  /** Up to this many keys are spread over the time to the next scan, so that gaps are longer. */
  private static final long FEW_KEYS = 10_000;

  /** The pace rises if the waiting keys would take longer than this. */
  private static final long MAX_BACKLOG_NANOS = 20_000_000_000L;

  /** A longer pause after a huge lease would delay the takeover of locks. */
  private static final long MAX_PAUSE_NANOS = 200_000_000L;

  /** For how long later leases may pass a lease, for each of its keys. */
  private static final long PASSING_NANOS_PER_KEY = 20_000_000L;

  /** Small leases are revoked together until they have this many keys. */
  private static final int KEYS_PER_TURN = 100;

  private final LeaseQueue queue = new LeaseQueue();

  /** The number of keys of each waiting lease. */
  private final Long2LongHashMap waiting = new Long2LongHashMap(0);

  private long waitingKeys;
  private long nextNanos;
  private boolean pausing;

  /** Adds an expired lease unless it is waiting already. */
  void add(long id, int keys, long nowNanos) {
    if (!waiting.containsKey(id)) {
      waiting.put(id, keys);
      waitingKeys += keys;
      queue.add(nowNanos + Math.min(MAX_BACKLOG_NANOS, keys * PASSING_NANOS_PER_KEY), id);
    }
  }

  /** Forgets a revoked lease, whose ID may be granted again. */
  void remove(long id) {
    waitingKeys -= waiting.remove(id);
  }

  void clear() {
    queue.clear();
    waiting.clear();
    waitingKeys = 0;
  }

  /** Hands out the leases whose turn has come, and returns their number. */
  int release(long nowNanos, LongConsumer revoke) {
    pausing = pausing && nowNanos - nextNanos < 0;
    if (pausing || queue.isEmpty()) {
      return 0;
    }
    long nanosPerKey =
        waitingKeys <= FEW_KEYS
            ? LeaseExpiryTracker.SCAN_INTERVAL_NANOS / FEW_KEYS
            : Math.min(NANOS_PER_KEY, MAX_BACKLOG_NANOS / waitingKeys);
    int count = 0;
    long keys = 0;
    while (keys < KEYS_PER_TURN && !queue.isEmpty()) {
      long id = queue.firstId();
      queue.removeFirst();
      if (waiting.containsKey(id)) {
        keys += waiting.get(id);
        remove(id);
        revoke.accept(id);
        count++;
      }
    }
    pausing = true;
    nextNanos = nowNanos + Math.min(MAX_PAUSE_NANOS, keys * nanosPerKey);
    return count;
  }

  /** When {@link #release} should be called next. */
  long deadlineNanos() {
    return queue.isEmpty() ? Long.MAX_VALUE : nextNanos;
  }
}
