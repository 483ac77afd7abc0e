package dev.balsa.raft.node;

import dev.balsa.raft.ConfChange;
import dev.balsa.raft.ConfChangeType;

/**
 * Stops a removed member after a short delay, so that the others still learn from it that the
 * removal is committed, and its client gets the answer. Node agent only.
 */
final class RemovedMemberExit {

  /** How long a removed member keeps running; etcd's number. */
  private static final long DELAY_NANOS = 1_000_000_000L;

  private final long memberId;
  private final long delayTicks;
  private final Runnable leave;

  /** Ticks until it stops; negative if it was not removed. */
  private long ticksLeft = -1;

  /**
   * @param leave stops the member; must not block
   */
  RemovedMemberExit(long memberId, long tickNanos, Runnable leave) {
    this.memberId = memberId;
    this.delayTicks = Math.max(1, DELAY_NANOS / tickNanos);
    this.leave = leave;
  }

  /** Called when a membership change is in force. */
  void changed(ConfChange change) {
    for (ConfChange.MemberChange each : change.changes()) {
      if (each.type() == ConfChangeType.REMOVE_NODE && each.memberId() == memberId) {
        ticksLeft = delayTicks;
      }
    }
  }

  /** Called at each tick. */
  void tick() {
    if (ticksLeft > 0 && --ticksLeft == 0) {
      leave.run();
    }
  }
}
