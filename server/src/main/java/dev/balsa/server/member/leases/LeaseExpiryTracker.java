package dev.balsa.server.member.leases;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.LeaseRows;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Tracks when leases expire, on the leader.
 *
 * <p>Leases and their keys are replicated data without a clock. The leader alone decides when a
 * lease expires, and proposes its revocation; on other members leases never expire. Apply thread
 * only, unless a method says otherwise; the time is an argument.
 *
 * <p>A renewal only moves the lease's deadline. The queue keeps the earlier time; when that is
 * reached, the lease is queued again with its real deadline. So each renewal costs only one
 * look-up. That is not enough for a <em>checkpointed</em> lease, whose time the log has: its
 * renewal must be committed, see {@link LeaseCheckpointer}.
 *
 * <pre>
 *   rows     id -> deadline, seconds granted, checkpointed, time in the queue    guarded by the lock
 *   queue    time, id                                                         apply thread
 *   late     id -> renewals that wait for the end of a lease                  apply thread
 * </pre>
 */
final class LeaseExpiryTracker {

  /** A renewal that came after the lease expired, and the revision at which it was received. */
  private record Waiting(long revision, LeaseReply reply) {}

  /**
   * The most leases handed out for revocation in one scan, so that many expiries at once leave room
   * for other work.
   */
  static final int MAX_EXPIRED_PER_SCAN = 500;

  /** The interval between scans for expired leases. */
  static final long SCAN_INTERVAL_NANOS = 500_000_000L;

  /** The most leases that one turn of the apply thread queues, or takes from the queue. */
  static final int MAX_QUEUED_PER_TURN = 1_000;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;
  private static final long FOREVER = Long.MAX_VALUE;

  /** The deadline of an inherited lease until it is queued, renewed or asked for. */
  private static final long UNDECIDED = Long.MAX_VALUE;

  /** Attempts to get the lock before {@link #renewNow} gives up; the lock is held only briefly. */
  private static final int MAX_LOCK_ATTEMPTS = 64;

  private static final int DEADLINE = 0;
  private static final int TTL = 1;
  private static final int QUEUED = 2;

  /** A bit in the column {@link #TTL}, because a fourth column would double the size of a row. */
  private static final long CHECKPOINTED = Long.MIN_VALUE;

  /** From when the time of a lease counts, and whether the log has to know that. */
  record LastRenewal(long nanos, boolean isCheckpointed) {}

  private final long revokeRetryNanos;
  private long term;
  private LeaseQueue queue = new LeaseQueue();
  private final Long2ObjectHashMap<List<Waiting>> late = new Long2ObjectHashMap<>();
  private long nextScanNanos;
  private int expiredInScan;

  /** Null unless this member has just become the leader. */
  private InheritedLeases inherited;

  // ---- Guarded by the lock; replies are never called under it.

  private final ReentrantLock lock = new ReentrantLock();
  private final LeaseRows rows = new LeaseRows(3);
  private volatile boolean primary;

  /** Renewals count from this time at the earliest. */
  private long startNanos;

  /**
   * @param revokeRetryNanos the time after which a revocation that has not been applied is proposed
   *     again
   */
  LeaseExpiryTracker(long revokeRetryNanos) {
    this.revokeRetryNanos = revokeRetryNanos;
  }

  /**
   * Starts expiry, because this member now leads.
   *
   * @param startNanos until when an earlier leader may still acknowledge renewals
   */
  void promote(InheritedLeases.Terms terms, long nowNanos, long startNanos, long newTerm) {
    term = newTerm;
    nextScanNanos = nowNanos;
    queue.clear();
    lock.lock();
    try {
      primary = true;
      rows.fill(DEADLINE, UNDECIDED);
      this.startNanos = startNanos;
      inherited = rows.size() == 0 ? null : new InheritedLeases(rows.ids(), terms, nowNanos);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Queues some of the leases that this leader has taken over.
   *
   * @return how many; 0 when all are queued
   */
  int queueInherited(long nowNanos) {
    if (inherited == null) {
      return 0;
    }
    int count = 0;
    lock.lock();
    try {
      for (; count < MAX_QUEUED_PER_TURN && inherited.hasNext(); count++) {
        long id = inherited.nextId();
        if (rows.find(id)) {
          enqueueFound(id, nowNanos);
        }
      }
    } finally {
      lock.unlock();
    }
    inherited = inherited.hasNext() ? inherited : null;
    return count;
  }

  private long deadlineOfFound(long id) {
    if (rows.get(DEADLINE) == UNDECIDED) {
      rows.set(DEADLINE, inherited.chooseDeadlineNanos(id));
      rows.set(TTL, ttl() | (inherited.isCheckpointed(id) ? CHECKPOINTED : 0));
    }
    return rows.get(DEADLINE);
  }

  private long ttl() {
    return rows.get(TTL) & ~CHECKPOINTED;
  }

  private boolean isCheckpointed() {
    return (rows.get(TTL) & CHECKPOINTED) != 0;
  }

  /**
   * Makes a lease checkpointed, unless it was renewed after {@code idleSinceNanos}.
   *
   * @return null if there is no such lease
   */
  LastRenewal checkpointIfIdle(long id, long idleSinceNanos) {
    lock.lock();
    try {
      if (!rows.find(id)) {
        return null;
      }
      long renewedNanos = deadlineOfFound(id) - ttl() * NANOS_PER_SECOND;
      if (renewedNanos - idleSinceNanos <= 0) {
        rows.set(TTL, ttl() | CHECKPOINTED);
      }
      return new LastRenewal(renewedNanos, isCheckpointed());
    } finally {
      lock.unlock();
    }
  }

  /** Notes that the log no longer has the time of a lease; false if it was not checkpointed. */
  boolean checkpointRemoved(long id) {
    lock.lock();
    try {
      boolean was = rows.find(id) && isCheckpointed();
      if (was) {
        rows.set(TTL, ttl());
      }
      return was;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Stops expiry, because this member no longer leads. Clients that wait for a revocation must ask
   * the new leader, which may have renewed their lease meanwhile.
   */
  void demote() {
    lock.lock();
    try {
      primary = false;
    } finally {
      lock.unlock();
    }
    queue.clear();
    inherited = null;
    List<List<Waiting>> all = new ArrayList<>(late.values());
    late.clear();
    all.forEach(waiting -> waiting.forEach(each -> each.reply().failed(EtcdError.NO_LEADER)));
  }

  /** The term in which this member leads; its decisions on expiry hold in no other term. */
  long term() {
    return term;
  }

  boolean isPrimary() {
    return primary;
  }

  /**
   * Adopts the leases of a newer store that replaced the old one: some were granted or revoked in
   * between. Leases in both keep their deadlines.
   */
  void replaced(Iterable<Lease> leases, long nowNanos) {
    LongHashSet before = new LongHashSet();
    for (long id : ids()) {
      before.add(id);
    }
    for (Lease lease : leases) {
      if (!before.remove(lease.id()) || ttlOf(lease.id()) != lease.ttlSeconds()) {
        granted(lease.id(), lease.ttlSeconds(), nowNanos);
      }
    }
    for (long id : before) {
      removeRevoked(id);
      notifyRevoked(id);
    }
  }

  long[] ids() {
    lock.lock();
    try {
      return rows.ids();
    } finally {
      lock.unlock();
    }
  }

  private long ttlOf(long id) {
    lock.lock();
    try {
      return rows.find(id) ? ttl() : 0;
    } finally {
      lock.unlock();
    }
  }

  /** Adds a granted lease. */
  void granted(long id, long ttlSeconds, long nowNanos) {
    lock.lock();
    try {
      rows.add(id);
      rows.set(TTL, ttlSeconds);
      if (primary) {
        rows.set(DEADLINE, nowNanos + ttlSeconds * NANOS_PER_SECOND);
        enqueue(id, rows.get(DEADLINE));
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes a revoked lease just before readers see the revocation, so that it can no longer be
   * renewed. Clients that wait for its end are answered by {@link #notifyRevoked}.
   */
  void removeRevoked(long id) {
    lock.lock();
    try {
      rows.remove(id);
      if (queue.size() > 2 * rows.size() + MAX_QUEUED_PER_TURN) {
        queue = queue.filter((atNanos, each) -> rows.find(each) && rows.get(QUEUED) == atNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Answers clients that waited for a revocation, now that readers see it. A lease with the same id
   * may have been granted since.
   */
  void notifyRevoked(long id) {
    List<Waiting> waiting = late.remove(id);
    if (waiting != null) {
      replyGone(waiting);
    }
  }

  /**
   * Renews a lease for its full time.
   *
   * <p>If the lease has expired, the reply waits until its revocation has been applied, and then
   * says that the lease is gone.
   *
   * @param checkpointed takes the answer instead of {@code reply} if the log has the lease's time
   */
  void renew(long id, long revision, long nowNanos, LeaseReply reply, LeaseReply checkpointed) {
    boolean known;
    long seconds;
    LeaseReply answered;
    lock.lock();
    try {
      known = rows.find(id);
      seconds = known ? renewFound(id, nowNanos) : 0;
      answered = known && isCheckpointed() ? checkpointed : reply;
    } finally {
      lock.unlock();
    }
    if (known && seconds == 0) {
      late.computeIfAbsent(id, any -> new ArrayList<>(1)).add(new Waiting(revision, reply));
    } else {
      answered.lease(revision, seconds, seconds, List.of());
    }
  }

  /**
   * Renews a lease on the calling thread if that is possible without waiting. Any thread. A
   * checkpointed lease is renewed too, so that it does not expire while the apply thread is busy.
   *
   * @return the renewed time in seconds; 0 if {@link #renew} has to decide
   */
  long renewNow(long id, Clock clock) {
    for (int attempts = 0; !lock.tryLock(); attempts++) {
      if (attempts == MAX_LOCK_ATTEMPTS) {
        return 0;
      }
    }
    try {
      // The time is read under the lock, so it is later than the time at which a scan found a
      // lease expired.
      boolean decided = primary && rows.find(id) && rows.get(DEADLINE) != UNDECIDED;
      long seconds = decided ? renewFound(id, clock.nanoTime()) : 0;
      return seconds > 0 && !isCheckpointed() ? seconds : 0;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Renews a lease again because the answer to its renewal has waited until now. Any thread.
   *
   * @param committed whether the log has that renewal
   * @param promisedNanos the deadline that the renewal gave the lease
   * @return whether the renewal may be acknowledged; it may if a client has revoked the lease since
   */
  boolean renewAtAnswer(long id, boolean committed, long promisedNanos, Clock clock) {
    lock.lock();
    try {
      long nowNanos = clock.nanoTime();
      if (!rows.find(id)) {
        return promisedNanos - nowNanos > 0;
      }
      boolean decided = primary && rows.get(DEADLINE) != UNDECIDED;
      return decided && renewFound(id, nowNanos) > 0 && (committed || !isCheckpointed());
    } finally {
      lock.unlock();
    }
  }

  /** Whether this member leads, and has the lease with no time left. Any thread. */
  boolean isOver(long id, long nowNanos) {
    lock.lock();
    try {
      return primary
          && rows.find(id)
          && rows.get(DEADLINE) != UNDECIDED
          && rows.get(DEADLINE) - nowNanos <= 0;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the renewed time in seconds; 0 if the lease has expired. */
  private long renewFound(long id, long nowNanos) {
    if (deadlineOfFound(id) - nowNanos <= 0) {
      return 0;
    }
    rows.set(DEADLINE, nowNanos + Math.max(0, startNanos - nowNanos) + ttl() * NANOS_PER_SECOND);
    return ttl();
  }

  /** Whole seconds that a lease has left; -1 if there is no such lease. */
  long remainingSeconds(long id, long nowNanos) {
    lock.lock();
    try {
      if (!rows.find(id)) {
        return -1;
      }
      return primary
          ? Math.max(0, Math.floorDiv(deadlineOfFound(id) - nowNanos, NANOS_PER_SECOND))
          : ttl();
    } finally {
      lock.unlock();
    }
  }

  /** A copy of all leases, for another thread to work on. Any thread. */
  LeaseListing listing() {
    lock.lock();
    try {
      long[] deadlinesNanos = rows.numbers(DEADLINE);
      if (!primary) {
        Arrays.fill(deadlinesNanos, FOREVER);
      }
      long[] seconds = rows.numbers(TTL);
      Arrays.setAll(seconds, i -> seconds[i] & ~CHECKPOINTED);
      return new LeaseListing(rows.ids(), deadlinesNanos, seconds);
    } finally {
      lock.unlock();
    }
  }

  /** The heap that the leases take here, with the queues that this member needs when it leads. */
  long heapBytes() {
    return rows.heapBytes() + LeaseQueue.ENTRY_BYTES * Math.max(queue.size(), 2L * rows.size());
  }

  /** When {@link #expired} should be called next. */
  long deadlineNanos() {
    return queue.isEmpty() ? FOREVER : nextScanNanos;
  }

  /**
   * The expired leases whose revocation must be proposed now; at most {@link
   * #MAX_EXPIRED_PER_SCAN}.
   */
  List<Long> expired(long nowNanos) {
    if (queue.isEmpty() || nowNanos - nextScanNanos < 0) {
      return List.of();
    }
    List<Long> expired = new ArrayList<>();
    int taken = 0;
    lock.lock();
    try {
      while (taken < MAX_QUEUED_PER_TURN
          && expiredInScan + expired.size() < MAX_EXPIRED_PER_SCAN
          && !queue.isEmpty()
          && queue.firstNanos() - nowNanos <= 0) {
        taken++;
        long id = queue.firstId();
        long dueNanos = queue.firstNanos();
        queue.removeFirst();
        if (!rows.find(id) || rows.get(QUEUED) != dueNanos) {
          continue; // revoked in the meantime, and perhaps granted again
        }
        if (rows.get(DEADLINE) - nowNanos > 0) {
          enqueueFound(id, nowNanos); // renewed in the meantime
        } else {
          enqueue(id, nowNanos + revokeRetryNanos);
          expired.add(id);
        }
      }
    } finally {
      lock.unlock();
    }
    boolean continuesInNextTurn = taken == MAX_QUEUED_PER_TURN;
    expiredInScan = continuesInNextTurn ? expiredInScan + expired.size() : 0;
    nextScanNanos = continuesInNextTurn ? nowNanos : nowNanos + SCAN_INTERVAL_NANOS;
    return expired;
  }

  /**
   * Queues the lease of the current row at most its own time ahead: a renewal moves the deadline of
   * an inherited lease forward if it had been put off.
   */
  private void enqueueFound(long id, long nowNanos) {
    long leftNanos = deadlineOfFound(id) - nowNanos;
    enqueue(id, nowNanos + Math.min(leftNanos, ttl() * NANOS_PER_SECOND));
  }

  /**
   * Queues the lease of the current row for that time; its earlier queue entry no longer counts.
   */
  private void enqueue(long id, long atNanos) {
    rows.set(QUEUED, atNanos);
    queue.add(atNanos, id);
  }

  private static void replyGone(List<Waiting> waiting) {
    for (Waiting each : waiting) {
      each.reply().lease(each.revision(), 0, 0, List.of());
    }
  }
}
