package dev.balsa.raft.node;

import dev.balsa.raft.LeaderPacing;
import dev.balsa.raft.RaftCore;

/**
 * Decides when a leader sends what may wait, so that the members handle fewer messages:
 *
 * <pre>
 *   a new commit index    see {@link CommitIndexBroadcast}
 *   a round for reads     at once if none is in flight; otherwise when that ends, and after 1 ms at the
 *                         latest, so that reads do not wait for distant members. It goes to a quorum, and
 *                         after 1 ms without an answer to the other voters
 *   entries to observers  once they are committed: at once after a pause, else every 10 ms
 * </pre>
 *
 * <p>Node agent only.
 */
final class LeaderSchedule {

  static final long BATCH_INTERVAL_NANOS = 10_000_000;

  private final LeaderPacing pacing;
  private final CommitIndexBroadcast commits;

  /** The newest round for reads, and when it was first seen. */
  private long round;

  private long roundNanos;

  /** Whether no round has been in flight for long. */
  private boolean expectsRoundToEnd = true;

  /** When observers last got a batch of entries. */
  private long batchNanos;

  /**
   * @param nowNanos the present time
   */
  LeaderSchedule(RaftCore core, long nowNanos) {
    pacing = new LeaderPacing(core);
    commits = new CommitIndexBroadcast(core);
    roundNanos = nowNanos;
    batchNanos = nowNanos;
  }

  /** Tells Raft what may wait. Called once a turn, before Raft's messages are taken. */
  void decide(long nowNanos) {
    commits.decide(nowNanos);
    if (pacing.readRounds() != round) {
      round = pacing.readRounds();
      roundNanos = nowNanos;
    }
    expectsRoundToEnd = !pacing.hasReadRound() || nowNanos - roundNanos < ReadFlow.MAX_DELAY_NANOS;
    pacing.expectRoundsToEnd(expectsRoundToEnd);
    if (pacing.hasBatches() && nowNanos - batchNanos >= BATCH_INTERVAL_NANOS) {
      pacing.sendBatches();
      batchNanos = nowNanos;
    }
  }

  /** When {@link #decide} must be called again at the latest. */
  long deadlineNanos() {
    long next = commits.deadlineNanos();
    if (expectsRoundToEnd && pacing.hasReadRound()) {
      next = Math.min(next, roundNanos + ReadFlow.MAX_DELAY_NANOS);
    }
    return pacing.hasBatches() ? Math.min(next, batchNanos + BATCH_INTERVAL_NANOS) : next;
  }
}
