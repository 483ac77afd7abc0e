package dev.balsa.raft;

/**
 * Lets a caller that has a clock decide when a leader sends what may wait, so that more fits into a
 * message. Without these calls a leader sends everything at once, but to the learners of {@link
 * RaftConfig#batchedLearners} only what their clients wait for. The calls have no effect while the
 * member does not lead.
 *
 * <p>A member whose client waits for a commit, because it forwarded a proposal or asked for a read,
 * gets entries and commit index at once in any case.
 */
public final class LeaderPacing {

  private final RaftCore core;

  /** Creates the pacing of this member, for the thread that owns it. */
  public LeaderPacing(RaftCore core) {
    this.core = core;
  }

  /**
   * Sets whether the leader announces a new commit index only together with its next entries. A
   * caller that expects more proposals at once saves a message to every follower. Only the state
   * machines of followers lag for that time, until the next heartbeat at the latest.
   */
  public void withholdCommits(boolean withhold) {
    Leader leader = core.leader();
    if (leader != null) {
      leader.withholdCommits(withhold);
    }
  }

  /**
   * Sets whether the leader expects the rounds that confirm reads to end soon. Then it asks only as
   * many voters as a quorum needs, and further reads wait for the end of the round in flight, to
   * share the next one. Otherwise it asks all voters, also those that it has left out, and each
   * turn with new reads starts a round of its own.
   */
  public void expectRoundsToEnd(boolean soon) {
    Leader leader = core.leader();
    if (leader != null) {
      leader.reads().setBatching(soon);
    }
  }

  /** The number of rounds that this leader has started to confirm reads. */
  public long readRounds() {
    Leader leader = core.leader();
    return leader == null ? 0 : leader.reads().newest();
  }

  /** Whether a round is in flight. */
  public boolean hasReadRound() {
    Leader leader = core.leader();
    return leader != null && leader.reads().isInFlight();
  }

  /**
   * Whether a learner of {@link RaftConfig#batchedLearners} lacks committed entries, which wait for
   * {@link #sendBatches}.
   */
  public boolean hasBatches() {
    Leader leader = core.leader();
    return leader != null && leader.hasBatches();
  }

  /**
   * Sends each learner of {@link RaftConfig#batchedLearners} the committed entries that it lacks.
   * No quorum needs its acknowledgement, so many entries may share a message.
   */
  public void sendBatches() {
    Leader leader = core.leader();
    if (leader != null) {
      leader.sendBatches();
    }
  }
}
