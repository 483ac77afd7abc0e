package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.StoredLog;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * Decides how much of the log stays in memory. Node agent only.
 *
 * <p>It keeps a number of catch-up entries before the newest mark, and the entries that a live but
 * lagging member needs. A snapshot takes time to send and to load; under heavy writes the log would
 * otherwise be cut beyond it before it arrives, and the same would happen to the next snapshot,
 * forever. Both are subject to one limit in bytes, because five thousand large entries could fill
 * the heap; a member that needs more is served from the disk, or gets another snapshot.
 *
 * <p>That limit also holds between marks, and for what a follower has yet to apply: applied entries
 * give way first, and then it takes no more. The leader does not know the heaps of its followers.
 *
 * <p>A member without peers keeps only what is not applied yet. Entries that live for even a tenth
 * of a second would move to the old generation of the heap, and cause full collections there.
 */
final class LogRetention {

  /**
   * Ticks between two checks whether entries that were kept for a lagging member are still needed.
   */
  private static final int CHECK_TICKS = 10;

  private final RaftCore core;
  private final StoredLog stored;
  private final LongUnaryOperator snapshotIndex;
  private final LongPredicate isConnected;
  private final long catchUpEntries;
  private final long maxKeptBytes;
  private final long retainedBytes;

  /** The newest mark: the store has everything up to it on disk. */
  private long marked;

  private boolean keepsMore;
  private long ticks;

  /**
   * @param snapshotIndex see {@link SnapshotSender#indexOnTheWayTo}
   */
  LogRetention(
      RaftCore core,
      LongUnaryOperator snapshotIndex,
      LongPredicate isConnected,
      long catchUpEntries,
      LogMemory memory) {
    this.core = core;
    this.stored = new StoredLog(core);
    this.snapshotIndex = snapshotIndex;
    this.isConnected = isConnected;
    this.catchUpEntries = catchUpEntries;
    this.maxKeptBytes = memory.maxBytes();
    this.retainedBytes = memory.retainedBytes();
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
    } else {
      makeRoom();
    }
  }

  /**
   * Whether a follower may take more entries. It may if it has nothing to apply, because the
   * entries that it holds may only be committed together with later ones.
   */
  boolean hasRoom() {
    makeRoom();
    return stored.memoryBytes() <= maxKeptBytes || core.commitIndex() <= core.appliedIndex();
  }

  /** Frees a quarter at a time, so that the blocks of the dropped entries are used again. */
  private void makeRoom() {
    if (stored.memoryBytes() > retainedBytes) {
      core.compactLog(0, Math.min(core.appliedIndex(), leastNeeded()), retainedBytes / 4 * 3);
      core.compactLog(0, core.appliedIndex(), maxKeptBytes);
    }
  }

  long bytes() {
    return stored.memoryBytes();
  }

  /** Called at each tick. */
  void tick() {
    applied(); // after a start without writes, or once the last peer has left
    if (keepsMore && ++ticks % CHECK_TICKS == 0) {
      cut();
    }
  }

  private void cut() {
    long limit = Math.min(marked, core.appliedIndex());
    long spare = isAlone() ? limit : limit - catchUpEntries;
    core.compactLog(Math.min(spare, leastNeeded()), limit, maxKeptBytes);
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
      long has = Math.max(peer.matchIndex(), snapshotIndex.applyAsLong(peer.memberId()));
      boolean lives = peer.recentlyActive() || isConnected.test(peer.memberId());
      // A member that the log can no longer serve gets a snapshot, and later entries from
      // there.
      if (lives && has >= core.firstIndex() - 1) {
        least = Math.min(least, has);
      }
    }
    return least;
  }
}
