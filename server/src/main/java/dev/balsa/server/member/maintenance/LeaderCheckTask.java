package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeriodicTask;

/** A periodic check in which the leader queries all members. Only one runs at a time. */
abstract class LeaderCheckTask implements PeriodicTask {

  final MemberApi memberApi;
  final PeerLink peers;
  private final long intervalNanos;
  private long nextNanos;
  private volatile boolean inProgress;

  /** The time of the latest tick. */
  private volatile long tickNanos;

  /** The time until a check that comes before the usual one; 0 for none. */
  private volatile long earlierNanos;

  /**
   * @param intervalNanos the time between two checks
   */
  LeaderCheckTask(MemberApi memberApi, PeerLink peers, long intervalNanos, long nowNanos) {
    this.memberApi = memberApi;
    this.peers = peers;
    this.intervalNanos = intervalNanos;
    this.nextNanos = nowNanos + intervalNanos;
  }

  @Override
  public final void tick(long nowNanos, boolean leads) {
    tickNanos = nowNanos;
    if (earlierNanos > 0) {
      nextNanos = nowNanos + Math.min(earlierNanos, nextNanos - nowNanos);
      earlierNanos = 0;
    }
    if (nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + intervalNanos;
    if (leads && !inProgress && isNeeded()) {
      inProgress = true;
      begin();
    }
  }

  /** Whether a check is needed. */
  abstract boolean isNeeded();

  /** Starts a check; {@link #ended} must be called afterwards, on any thread. */
  abstract void begin();

  /** The time, to the precision of a tick. Any thread. */
  final long nowNanos() {
    return tickNanos;
  }

  /** Makes the next check begin after this time at the latest. Any thread. */
  final void checkAgainWithin(long nanos) {
    earlierNanos = nanos;
  }

  /** Ends a check, so that the next one may start. */
  final void ended() {
    inProgress = false;
  }
}
