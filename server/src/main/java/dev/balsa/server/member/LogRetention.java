package dev.balsa.server.member;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;

/**
 * Decides how much of the log stays in memory. Node agent only.
 *
 * <p>It keeps the {@code --snapshot-catchup-entries} before the newest mark, and the entries that a
 * live but lagging member needs. A snapshot takes time to send and to load; under heavy writes the
 * log would otherwise be cut beyond it before it arrives, and the same would happen to the next
 * snapshot, forever. Both are subject to one limit in bytes, because five thousand large entries
 * could fill the heap; a member that needs more gets another snapshot.
 *
 * <p>A member without peers keeps only what is not applied yet. Entries that live for even a tenth
 * of a second would move to the old generation of the heap, and cause full collections there.
 */
final class LogRetention {

  /** The most bytes of entries in memory; beyond that, entries before a mark are dropped. */
  static final long MAX_KEPT_BYTES = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 8);

  /**
   * The most bytes of log between two marks. The store writes as much to its files at a time
   * anyway.
   */
  static final long MARK_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8);

  /**
   * Ticks between two checks whether entries that were kept for a lagging member are still needed.
   */
  private static final int LOOK_TICKS = 10;

  private final RaftCore core;
  private final SnapshotSender snapshots;
  private final PeerLink peers;
  private final long catchUpEntries;
  private final long keptBytesMax;

  /** The newest mark: the store has everything up to it on disk. */
  private long marked;

  private boolean keepsMore;
  private long ticks;

  LogRetention(
      RaftCore core,
      SnapshotSender snapshots,
      PeerLink peers,
      long catchUpEntries,
      long keptBytesMax) {
    this.core = core;
    this.snapshots = snapshots;
    this.peers = peers;
    this.catchUpEntries = catchUpEntries;
    this.keptBytesMax = keptBytesMax;
  }

  /** Called when the store has everything up to this index on disk. */
  void marked(long index) {
    marked = Math.max(marked, index);
    cut();
  }

  /** Called when this member has applied more of the log. */
  void applied() {
    if (isAlone()) {
      core.compactLog(core.appliedIndex());
    }
  }

  /** Called at each tick. */
  void tick() {
    applied(); // after a start without writes, or once the last peer has left
    if (keepsMore && ++ticks % LOOK_TICKS == 0) {
      cut();
    }
  }

  private void cut() {
    long limit = Math.min(marked, core.appliedIndex());
    long spare = isAlone() ? limit : limit - catchUpEntries;
    core.compactLog(Math.min(spare, leastNeeded()), limit, keptBytesMax);
    keepsMore = core.firstIndex() <= spare;
  }

  /** Whether there are no peers that could lag; a new member gets a snapshot. */
  private boolean isAlone() {
    Members members = core.members();
    return members.voters().size() == 1 && members.learners().isEmpty() && !members.isJoint();
  }

  /** The lowest index after which a live member needs the log. */
  private long leastNeeded() {
    long least = Long.MAX_VALUE;
    for (RaftStatus.Peer peer : core.status().peers()) {
      long has = Math.max(peer.matchIndex(), snapshots.indexOnTheWayTo(peer.memberId()));
      boolean lives = peer.recentlyActive() || peers.isConnected(peer.memberId());
      // A member that the log can no longer serve gets a snapshot, and later entries from
      // there.
      if (lives && has >= core.firstIndex() - 1) {
        least = Math.min(least, has);
      }
    }
    return least;
  }
}
