package dev.balsa.server.member.leases;

import dev.balsa.mvcc.LeaseTable;
import dev.balsa.server.member.leases.LeaseTimekeeper.Proposer;
import dev.balsa.server.state.apply.PooledLeases;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Revokes {@linkplain PooledLeases pooled leases} that have no keys, during one term of a leader.
 * Apply thread only.
 *
 * <p>The entry is an ordinary revocation, which every release applies alike. It deletes no key,
 * because it is appended only if the lease is empty and no unapplied entry refers to it. A put that
 * comes later in the log fails, and its client repeats it with a new lease.
 *
 * <p>A client may add keys to a lease for a minute, so an empty one gets that long. But of those
 * that have lost their keys only a few are kept, or their number would follow the rate of puts.
 */
final class EmptyLeaseCollector {

  static final long GRACE_NANOS = 60_000_000_000L;
  static final int MAX_EMPTIED = 32;

  /** Limits the revocations under way, and the leases that are examined in one turn. */
  private static final int MAX_AT_ONCE = 500;

  /** An entry of a linked map, with two boxed numbers. */
  private static final int ENTRY_BYTES = 80;

  private final LeaseTable leases;
  private final Proposer proposer;
  private final long term;
  private final UnappliedLeaseUses uses = new UnappliedLeaseUses();

  /** When each lease that may be empty is examined, in that order. */
  private final Map<Long, Long> due = new LinkedHashMap<>();

  /** The leases that have lost their last key, oldest first. */
  private final Set<Long> emptied = new LinkedHashSet<>();

  /** The leases whose revocation is under way. Any thread. */
  private final Set<Long> revoking = ConcurrentHashMap.newKeySet();

  /** The leases of earlier leaders, and how many have yet to be looked at. */
  private long[] inherited;

  private int inheritedLeft;
  private long nowNanos;

  EmptyLeaseCollector(
      LeaseTable leases, long[] inherited, Proposer proposer, long term, long nowNanos) {
    this.leases = leases;
    this.inherited = inherited;
    this.inheritedLeft = inherited.length;
    this.proposer = proposer;
    this.term = term;
    this.nowNanos = nowNanos;
  }

  /** Notes a lease that is new to this leader. */
  void granted(long id) {
    if (isPooledAndEmpty(id)) {
      examineLater(id);
    }
  }

  /** Notes that a lease has lost its last key. */
  void emptied(long id) {
    if (isPooledAndEmpty(id)) {
      examineLater(id);
      emptied.remove(id);
      emptied.add(id);
    }
  }

  /** Forgets a lease before a later entry can grant its ID again. */
  void revoked(long id) {
    due.remove(id);
    emptied.remove(id);
    revoking.remove(id);
  }

  /** Does a bounded part of the work, and returns how much. */
  int doWork(long atNanos) {
    nowNanos = atNanos;
    int work = 0;
    for (; work < MAX_AT_ONCE && revoking.size() < MAX_AT_ONCE; work++) {
      if (emptied.size() > MAX_EMPTIED) {
        examine(emptied.iterator().next());
      } else if (inheritedLeft > 0) {
        granted(inherited[--inheritedLeft]);
        inherited = inheritedLeft > 0 ? inherited : null;
      } else if (!due.isEmpty() && nowNanos - due.values().iterator().next() >= 0) {
        examine(due.keySet().iterator().next());
      } else {
        break;
      }
    }
    return work;
  }

  private void examine(long id) {
    emptied.remove(id);
    due.remove(id);
    if (!isPooledAndEmpty(id)) {
      return;
    }
    examineLater(id); // in case the revocation fails
    if (revoking.add(id)) {
      // The list of entries is older than the count, so no write can fall between the two.
      proposer.revoke(
          id,
          term,
          unapplied ->
              uses.includes(id, unapplied) || leases.keyCount(id) > 0 || !revoking.contains(id),
          () -> revoking.remove(id));
    }
  }

  private void examineLater(long id) {
    due.remove(id);
    due.put(id, nowNanos + GRACE_NANOS);
  }

  private boolean isPooledAndEmpty(long id) {
    return PooledLeases.isPooled(leases, id) && leases.keyCount(id) == 0;
  }

  long heapBytes() {
    return (long) ENTRY_BYTES * (due.size() + emptied.size());
  }
}
