package dev.balsa.raft.node;

/**
 * Limits the proposals under way while clients compete, because entries in the log can no longer be
 * reordered. Node agent only.
 */
final class ProposalPacer {

  /**
   * The cost of one portion, by {@link FairQueue#costOf}: a few milliseconds of writing and
   * applying.
   */
  static final long PORTION = 384 << 10;

  /** The same for the only voter: its portions need no round trip, so smaller ones cost little. */
  static final long PORTION_ALONE = 256 << 10;

  /** The same for a follower that forwards to the leader. Its portions are under way for longer. */
  static final long PORTION_FORWARDED = 2 * PORTION;

  /** How long a forwarded portion is waited for: a second, unless heartbeats are set otherwise. */
  private static final int TIMEOUT_TICKS = 10;

  private long previousEnd;
  private long lastEnd;
  private long previousForwarded;
  private long lastForwarded;
  private int ticksLeft;

  /**
   * The index that must be applied before the next portion is proposed.
   *
   * @param portions how many portions may be under way
   */
  long awaited(int portions) {
    return portions == 1 ? lastEnd : previousEnd;
  }

  /** Notes the log index at which a portion ends. */
  void proposed(long lastIndex) {
    previousEnd = lastEnd;
    lastEnd = lastIndex;
  }

  /**
   * The request that must be answered before the next portion is forwarded to the leader; 0 if
   * there is none.
   */
  long awaitedForwarded() {
    return previousForwarded;
  }

  /** Notes the request with which a portion ends that was forwarded to the leader. */
  void forwarded(long lastRequestId) {
    previousForwarded = lastForwarded;
    lastForwarded = lastRequestId;
    ticksLeft = TIMEOUT_TICKS;
  }

  /** Stops waiting for portions that seem to be lost on their way. */
  void tick() {
    if (--ticksLeft == 0) {
      leaderIsKnown();
    }
  }

  /** Stops waiting for what was forwarded to an earlier leader. */
  void leaderIsKnown() {
    previousForwarded = 0;
    lastForwarded = 0;
  }
}
