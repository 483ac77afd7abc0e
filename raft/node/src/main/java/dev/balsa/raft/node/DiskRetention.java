package dev.balsa.raft.node;

import dev.balsa.wal.LogSegments;
import java.util.List;

/**
 * Decides how much of the log on disk a leader keeps for members that lag, and offers to them.
 *
 * <p>Replaying the log is worth it while that is smaller than a snapshot. But a member that is
 * already catching up, or receiving a snapshot, must be able to finish: otherwise one snapshot
 * would follow another under heavy writes. So more is kept for it.
 *
 * @param keptFrom the first entry that must not be deleted; {@link Long#MAX_VALUE} for none
 * @param offeredFrom the first entry that is sent instead of a snapshot
 */
record DiskRetention(long keptFrom, long offeredFrom) {

  /** The most log for a member that is away; every start reads all of it. */
  static final long MAX_AWAY_BYTES = 4L << 30;

  /** For a member that is catching up, the log may be this many times as large as a snapshot. */
  static final int CATCH_UP_FACTOR = 8;

  /**
   * What a member needs.
   *
   * @param nextIndex the first entry that it lacks, counting a snapshot that is on its way
   * @param catchingUp whether it runs and is being served, so that it does not need a snapshot
   */
  record Need(long nextIndex, boolean catchingUp) {}

  /**
   * Applies the rules.
   *
   * @param catchUpBytes see {@link LogMemory}
   */
  static DiskRetention of(
      List<Need> needs, LogSegments log, long segmentBytes, long snapshotBytes, long catchUpBytes) {
    long worthwhile =
        log.firstIndexOfNewest(Math.min(snapshotBytes, MAX_AWAY_BYTES) / segmentBytes);
    // Rounded up, and one more, because the newest segment may be empty.
    long leastSegments = catchUpBytes == 0 ? 0 : (catchUpBytes - 1) / segmentBytes + 2;
    long tolerable =
        log.firstIndexOfNewest(
            Math.max(leastSegments, CATCH_UP_FACTOR * snapshotBytes / segmentBytes));
    long kept = Long.MAX_VALUE;
    for (Need need : needs) {
      if (need.nextIndex() >= (need.catchingUp() ? tolerable : worthwhile)) {
        kept = Math.min(kept, need.nextIndex());
      } else if (need.nextIndex() == 1 && !need.catchingUp()) {
        kept = Math.min(kept, worthwhile); // it has not answered this leader, and may lack little
      }
    }
    return new DiskRetention(kept, Math.min(kept, worthwhile));
  }
}
