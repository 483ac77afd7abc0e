package dev.balsa.raft;

import dev.balsa.raft.RaftStatus.PeerState;

/**
 * The replication progress of one follower, as the leader knows it.
 *
 * <pre>
 *              an entry was accepted                 entries it needs are gone
 *     PROBE --------------------------&gt; REPLICATE ------------------------------&gt; SNAPSHOT
 *       ^                                   |                                        |
 *       +--- refused, or not reachable -----+                                        |
 *       +--- the snapshot was taken, or failed, or the log joined again -------------+
 * </pre>
 */
final class Progress {

  final long id;
  private final InflightWindow window;

  private PeerState state = PeerState.PROBE;

  /**
   * The highest index that is durable on the follower and equal to the leader's log; never
   * decreases.
   */
  private long match;

  /** The next entry to send. Invariant: {@code match < next}. */
  private long next;

  /** The last commit index sent to the follower that is not known to be lost. */
  private long sentCommit;

  /** The commit index for which a client of the follower waits, or an older one. */
  private long awaitedCommit;

  /**
   * Whether the follower gets committed entries in batches, see {@link LeaderPacing#sendBatches}.
   */
  private boolean batched;

  /** In state PROBE: whether the one allowed message is in flight, since {@code probeTick}. */
  private boolean awaitsProbe;

  private long probeTick;

  /** In state SNAPSHOT: the minimum index of the snapshot in flight. */
  private long snapshotIndex;

  /** Whether the follower has replied since the last quorum check. */
  private boolean active;

  /** The newest heartbeat round that the follower has acknowledged. */
  private long ackedRound;

  /** When {@link #isStalled} was last evaluated, and {@code match} at that time. */
  private long stallCheckTick;

  private long stallCheckMatch;

  Progress(long id, long next, RaftConfig config) {
    this.id = id;
    this.next = next;
    this.window = new InflightWindow(config.maxInflightMessages(), config.maxInflightBytes());
  }

  PeerState state() {
    return state;
  }

  long match() {
    return match;
  }

  long next() {
    return next;
  }

  boolean isActive() {
    return active;
  }

  void markActive() {
    active = true;
  }

  void clearActive() {
    active = false;
  }

  long ackedRound() {
    return ackedRound;
  }

  void ackRound(long round) {
    ackedRound = Math.max(ackedRound, round);
  }

  long inflightBytes() {
    return window.bytes();
  }

  boolean maySend() {
    return switch (state) {
      case PROBE -> !awaitsProbe;
      case REPLICATE -> !window.isFull();
      case SNAPSHOT -> false;
    };
  }

  /**
   * Whether messages are under way and nothing was accepted since the last look, a tick or more
   * ago.
   */
  boolean isStalled(long tick) {
    if (tick == stallCheckTick) {
      return false;
    }
    boolean isStalled =
        state == PeerState.REPLICATE && match + 1 < next && match == stallCheckMatch;
    stallCheckTick = tick;
    stallCheckMatch = match;
    return isStalled;
  }

  boolean knowsCommit(long commit) {
    return sentCommit >= commit;
  }

  void sentCommit(long commit) {
    sentCommit = Math.max(sentCommit, commit);
  }

  /** A client of the follower waits until that one has applied this index. */
  void awaitsCommit(long index) {
    awaitedCommit = Math.max(awaitedCommit, index);
  }

  /** Whether a client of the follower waits for a commit index that was not sent yet. */
  boolean isAwaited() {
    return sentCommit < awaitedCommit;
  }

  void setBatched(boolean inBatches) {
    batched = inBatches;
  }

  /** Whether the next entries wait for the next batch. */
  boolean awaitsBatch() {
    return batched && state == PeerState.REPLICATE && !isAwaited();
  }

  /** A message with entries up to {@code last}, or none, has left. */
  void sent(long last, long bytes, long tick) {
    if (state == PeerState.PROBE) {
      awaitsProbe = true;
      probeTick = tick;
    } else if (last >= next) {
      window.add(last, bytes);
      next = last + 1;
    }
  }

  /**
   * The follower has accepted everything up to this index. Returns whether that is progress.
   *
   * @param floor the index before the first that the leader can still send
   */
  boolean accepted(long index, long floor) {
    boolean advanced = index > match;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    switch (state) {
      case REPLICATE -> window.freeUpTo(index);
      case PROBE -> {
        if (advanced || (index == match && next == match + 1)) {
          replicateFromMatch();
        }
      }
      case SNAPSHOT -> {
        // The follower has caught up, by the snapshot or otherwise: replication continues from the
        // log.
        if (advanced && match >= floor) {
          replicateFromMatch();
        }
      }
    }
    return advanced;
  }

  private void replicateFromMatch() {
    become(PeerState.REPLICATE);
    continueFrom(match + 1);
  }

  /** Sends the entries from this index on, and the commit index behind it, again. */
  private void continueFrom(long index) {
    next = index;
    sentCommit = Math.min(sentCommit, index - 1);
  }

  /**
   * The member refused entries behind {@code rejectedIndex}; the logs may agree at {@code hint}.
   * Returns false for an outdated reply.
   */
  boolean refused(long rejectedIndex, long hint) {
    if (state == PeerState.REPLICATE) {
      if (rejectedIndex <= match) {
        return false;
      }
      probeFrom(match + 1);
      return true;
    }
    if (state == PeerState.SNAPSHOT || rejectedIndex != next - 1) {
      return false;
    }
    continueFrom(Math.max(Math.min(rejectedIndex, hint + 1), match + 1));
    awaitsProbe = false;
    return true;
  }

  void probeFrom(long index) {
    become(PeerState.PROBE);
    continueFrom(Math.max(index, match + 1));
  }

  void awaitSnapshot(long index) {
    become(PeerState.SNAPSHOT);
    snapshotIndex = index;
  }

  /** The snapshot on its way stands at this index. */
  void snapshotSent(long index) {
    snapshotIndex = Math.max(snapshotIndex, index);
  }

  /** The transfer of the snapshot has ended. */
  void snapshotEnded(boolean ok) {
    probeFrom(ok ? Math.max(match, snapshotIndex) + 1 : match + 1);
    // The follower's reply to the snapshot, or its next heartbeat reply, continues replication.
    awaitsProbe = true;
  }

  /** Allows another probe after a heartbeat reply: a reply to the previous one is overdue. */
  void allowProbe(long tick) {
    awaitsProbe = awaitsProbe && probeTick == tick;
  }

  private void become(PeerState next) {
    state = next;
    awaitsProbe = false;
    snapshotIndex = 0;
    window.clear();
  }

  RaftStatus.Peer status(boolean isLearner) {
    return new RaftStatus.Peer(
        id, isLearner, state, match, next, active, window.count(), window.bytes());
  }
}
