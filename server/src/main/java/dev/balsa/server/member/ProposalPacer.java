package dev.balsa.server.member;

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

  /** The same for a follower that forwards to the leader. Its portions are under way for longer. */
  static final long PORTION_FORWARDED = 2 * PORTION;

  /**
   * The least cost of a portion on a member without peers. Between two such portions, the log gets
   * the proposals of light clients, which takes a write of its own.
   */
  static final long MIN_PORTION_ALONE = 256 << 10;

  /** The highest, for slow disks. */
  static final long MAX_PORTION_ALONE = 4 << 20;

  /** How much work a busy member does in a microsecond, in bytes. */
  private static final long BYTES_PER_MICROSECOND = 160;

  /**
   * With each write, the remembered time grows by one part in so many: a disk that has become
   * slower is noticed.
   */
  private static final int FORGETTING = 8;

  /** How long a forwarded portion is waited for: a second, unless heartbeats are set otherwise. */
  private static final int PATIENCE_TICKS = 10;

  /**
   * How long a write with little data takes; first a guess. The shortest of the recent writes,
   * because others may have waited for a core.
   */
  private long smallWriteNanos = 1_000_000;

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

  /**
   * The cost of one portion on a member without peers: as much work as the disk needs for two
   * writes with little data. Smaller portions would be better for light clients, but on a slow disk
   * the additional writes would delay everyone.
   */
  long portionAlone() {
    long wanted = 2 * smallWriteNanos * BYTES_PER_MICROSECOND / 1_000;
    return Math.min(Math.max(wanted, MIN_PORTION_ALONE), MAX_PORTION_ALONE);
  }

  /** Notes how long the write of a portion with little data took. */
  void written(long nanos) {
    smallWriteNanos = Math.min(nanos, smallWriteNanos + smallWriteNanos / FORGETTING);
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
    ticksLeft = PATIENCE_TICKS;
  }

  /** Waits no longer for portions that seem to be lost on their way. */
  void tick() {
    if (--ticksLeft == 0) {
      leaderIsKnown();
    }
  }

  /** Waits no longer for what was forwarded to an earlier leader. */
  void leaderIsKnown() {
    previousForwarded = 0;
    lastForwarded = 0;
  }
}
