package dev.balsa.server.member.leases;

/**
 * Tells a new leader whether the cluster may have been down. If not, the checkpoints have the time
 * of all leases, and the leader ignores its wall clock: a wrong one must not delete keys at an
 * ordinary change of leader. Thread-safe.
 */
final class OutageMonitor {

  /**
   * A longer time without a leader is an outage. The leader after an outage has as long to move the
   * checkpoints, before the other members rely on them.
   */
  private static final long OUTAGE_NANOS = 5_000_000_000L;

  private boolean hasSeenLeader;
  private long sinceNanos;
  private long lastNanos;

  /** Notes that this member knows a leader, and has applied an entry of its term. */
  synchronized void sawLeader(long nowNanos) {
    if (!hasSeenLeader || nowNanos - lastNanos > OUTAGE_NANOS) {
      sinceNanos = nowNanos;
    }
    hasSeenLeader = true;
    lastNanos = nowNanos;
  }

  synchronized boolean mayFollowOutage(long nowNanos) {
    return !hasSeenLeader
        || nowNanos - lastNanos > OUTAGE_NANOS
        || lastNanos - sinceNanos < OUTAGE_NANOS;
  }
}
