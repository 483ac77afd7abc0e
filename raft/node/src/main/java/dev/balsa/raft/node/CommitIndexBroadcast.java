package dev.balsa.raft.node;

import dev.balsa.raft.LeaderPacing;
import dev.balsa.raft.RaftCore;

/**
 * Decides when a leader sends its commit index to the followers: at once, or with the next entries,
 * which carry it anyway.
 *
 * <p>A client that sends one put after another would wake every follower twice for each: for the
 * entry, and a moment later for the commit index. So while entries follow soon after commits, the
 * commit index waits for the next entry, {@value #MAX_DELAY_NANOS} ns at most. It never waits if
 * puts are rare. A member that forwarded a request always gets it at once, because a client waits
 * there for the commit.
 *
 * <p>Node agent only.
 */
final class CommitIndexBroadcast {

  /** Longer than a busy client's pause between an answer and its next request. */
  static final long MAX_DELAY_NANOS = 1_000_000;

  private final RaftCore core;
  private final LeaderPacing pacing;

  /** The end of the log and the commit index, as of the last turn. */
  private long last;

  private long committed;

  /** When the newest commit was seen. */
  private long committedNanos;

  /**
   * Whether an entry is expected: none has come since the newest commit, but it may still come
   * soon.
   */
  private boolean waits;

  /** Whether the newest entry came soon after a commit. */
  private boolean expectsMore;

  private boolean withholds;

  CommitIndexBroadcast(RaftCore core) {
    this.core = core;
    this.pacing = new LeaderPacing(core);
  }

  /**
   * Tells Raft whether the commit index may wait. Called once a turn, before Raft's messages are
   * taken.
   */
  void decide(long nowNanos) {
    boolean isSoon = nowNanos - committedNanos < MAX_DELAY_NANOS;
    if (core.lastIndex() != last) {
      last = core.lastIndex();
      expectsMore = isSoon;
      waits = false;
    } else if (!isSoon) {
      expectsMore &= !waits;
      waits = false;
    }
    if (core.commitIndex() != committed) {
      committed = core.commitIndex();
      committedNanos = nowNanos;
      waits = true;
    }
    withholds = core.isLeader() && waits && expectsMore;
    pacing.withholdCommits(withholds);
  }

  /** When {@link #decide} must be called again at the latest. */
  long deadlineNanos() {
    return withholds ? committedNanos + MAX_DELAY_NANOS : Long.MAX_VALUE;
  }
}
