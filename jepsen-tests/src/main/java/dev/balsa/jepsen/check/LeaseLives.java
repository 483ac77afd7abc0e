package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The known lifetimes of leases, on the clock of the history.
 *
 * <p>A renewal (a grant or an answered keep-alive) was executed after its invocation. So the lease
 * lives for at least one TTL from then, minus the member's clock drift.
 */
final class LeaseLives {

  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * A grant or an answered keep-alive.
   *
   * @param until the earliest possible end of the lease
   */
  record Renewal(Operation operation, long ttlSeconds, long until) {}

  private final Map<Long, List<Renewal>> renewals = new HashMap<>();
  private final Map<Long, Long> revokedFrom = new HashMap<>();
  private final Set<Long> perhapsRenewed = new HashSet<>();
  private final double drift;

  LeaseLives(RunHistory history, CheckOptions options) {
    drift = options.maxClockDrift();
    for (Operation op : history.operations()) {
      switch (op.request()) {
        case Request.Revoke(long id) when op.refusal() == null ->
            revokedFrom.merge(id, op.invoked(), Math::min);
        case Request.Grant _ when op.reply() instanceof RecordedReply.Grant grant ->
            renew(grant.id(), op, grant.ttlSeconds());
        case Request.KeepAlive(long id) -> {
          if (op.reply() instanceof RecordedReply.KeepAlive reply && reply.ttlSeconds() > 0) {
            renew(id, op, reply.ttlSeconds());
          } else if (op.unknown()) {
            perhapsRenewed.add(id);
          }
        }
        case Request.Revoke _,
            Request.Grant _,
            Request.Range _,
            Request.Put _,
            Request.Delete _,
            Request.Txn _,
            Request.Compact _,
            Request.TimeToLive _ -> {}
      }
    }
  }

  private void renew(long lease, Operation op, long ttlSeconds) {
    long until = op.invoked() + (long) (ttlSeconds * NANOS_PER_SECOND / (1 + drift));
    renewals
        .computeIfAbsent(lease, any -> new ArrayList<>())
        .add(new Renewal(op, ttlSeconds, until));
  }

  /** Whether the lease may have been revoked by this time. */
  boolean mayBeRevoked(long lease, long time) {
    return revokedFrom.getOrDefault(lease, Long.MAX_VALUE) <= time;
  }

  /**
   * Of the matching renewals, the one that keeps the lease alive longest; null if there is none.
   */
  private Renewal last(long lease, Predicate<Operation> counts) {
    return renewals.getOrDefault(lease, List.of()).stream()
        .filter(renewal -> counts.test(renewal.operation()))
        .max(Comparator.comparingLong(Renewal::until))
        .orElse(null);
  }

  /** The last renewal answered before a time: every later request must observe it. */
  Renewal known(long lease, long before) {
    return last(lease, op -> op.returned() < before);
  }

  /**
   * The last renewal that was invoked by a time and answered before a revision: after that revision
   * the same ID may be granted again.
   */
  Renewal last(long lease, long upTo, long beforeRevision) {
    return last(lease, op -> op.invoked() <= upTo && op.reply().revision() < beforeRevision);
  }

  /** Whether an expiry at a revision, which was known at a time, is certainly too early. */
  boolean isEarly(long lease, long revision, long seen) {
    Renewal last = last(lease, seen, revision);
    return last != null && seen < last.until() && !mayBeRevoked(lease, seen);
  }

  /**
   * The time by which the lease must have expired if the cluster is healthy and no unrecorded
   * request renewed it; Long.MAX_VALUE if unknown.
   */
  long overBy(long lease, long graceNanos) {
    if (perhapsRenewed.contains(lease) || graceNanos == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    return renewals.getOrDefault(lease, List.of()).stream()
        .mapToLong(
            each ->
                each.operation().returned()
                    + (long) (each.ttlSeconds() * NANOS_PER_SECOND * (1 + drift))
                    + graceNanos)
        .max()
        .orElse(Long.MAX_VALUE);
  }
}
