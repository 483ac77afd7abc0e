package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Finds requests that were lost with an old leader. Node agent only.
 *
 * <p>A new leader's first entry follows everything that is left of earlier terms. So once that
 * entry has been applied here, a request that this member proposed before the change and that has
 * not been applied was lost on its way to the old leader, or with it. If it was bound to its term
 * ({@link ProposalFence}), it is proposed again. Otherwise the client is told early that the
 * outcome is unknown: the message to the old leader may still be under way, and that member may be
 * leader again when it arrives. Requests that were not proposed yet go to the new leader, see
 * {@link ProposalFlow}.
 */
final class LostRequestDetector {

  private static final long NOTHING = Long.MAX_VALUE;

  /**
   * A request counts as lost only after this part of an election timeout: a member that refused it
   * may have sent it back, and then it is proposed again instead.
   */
  private static final int GRACE_PART = 8;

  private final PendingRequests<?> pending;
  private final ObjLongConsumer<Runnable> whenApplied;

  private final Consumer<List<Proposal>> retry;

  /** The term of an entry that has been applied. Written by the apply agent. */
  private volatile long appliedTerm;

  private long retriedTerm;

  private final int graceTicks;

  /** The newest term with a known leader. */
  private long knownTerm;

  /** The term whose first entry is awaited. */
  private long term = NOTHING;

  /** Requests proposed before this epoch are older than the newest leader. */
  private int epoch;

  /**
   * Requests proposed before this epoch are lost once the grace period is over. Written by the
   * apply agent.
   */
  private volatile int lostEpoch;

  private int givenUpEpoch;
  private int graceLeft;

  /** Requests proposed before this epoch were sent over a connection that broke; 0 if none were. */
  private int brokenEpoch;

  private boolean brokeAgain;
  private int timeoutLeft;
  private final int timeoutTicks;

  /** Requests proposed from this epoch on are not in the snapshot that is being received. */
  private int snapshotEpoch;

  /**
   * @param whenApplied runs a task on the apply thread when an index has been applied
   * @param retry takes the proposals that can be made again
   */
  LostRequestDetector(
      PendingRequests<?> pending,
      int electionTicks,
      ObjLongConsumer<Runnable> whenApplied,
      Consumer<List<Proposal>> retry) {
    this.retry = retry;
    this.pending = pending;
    this.timeoutTicks = electionTicks;
    this.graceTicks = 1 + electionTicks / GRACE_PART;
    this.whenApplied = whenApplied;
  }

  /**
   * Notes that there is a leader in this term; must be called before anything is proposed to it.
   * Repeated calls have no effect, because a term has only one leader.
   */
  void leaderOf(long newTerm) {
    if (newTerm != knownTerm) {
      knownTerm = newTerm;
      term = newTerm;
      epoch = pending.nextEpoch();
    }
  }

  /**
   * Notes that the connection to the leader broke: messages under way may have arrived or not.
   * Those that arrived are applied soon; requests still pending an election timeout later are
   * answered with an unknown outcome.
   */
  void connectionBroke() {
    if (brokenEpoch == 0) {
      brokenEpoch = pending.nextEpoch();
      timeoutLeft = timeoutTicks;
    } else {
      brokeAgain = true;
    }
  }

  /** Retries lost requests, and fails those whose grace period is over. Called at each tick. */
  void tick() {
    if (retriedTerm != appliedTerm) {
      retriedTerm = appliedTerm;
      retry.accept(pending.takeLost(retriedTerm));
    }
    if (brokenEpoch != 0 && --timeoutLeft <= 0) {
      pending.failBefore(brokenEpoch, Failure.CONNECTION_LOST);
      brokenEpoch = brokeAgain ? pending.nextEpoch() : 0;
      timeoutLeft = timeoutTicks;
      brokeAgain = false;
    }
    if (lostEpoch == givenUpEpoch) {
      graceLeft = graceTicks;
    } else if (--graceLeft <= 0) {
      givenUpEpoch = lostEpoch;
      graceLeft = graceTicks;
      pending.failBefore(givenUpEpoch, Failure.LEADER_CHANGED);
    }
  }

  /**
   * Notes that a snapshot of the leader's store is being received. Requests proposed from now on
   * come after it in the log.
   */
  void snapshotBegins() {
    snapshotEpoch = pending.nextEpoch();
  }

  /**
   * Notes that the snapshot is on its way to the apply agent. It may contain the effects of
   * requests that were under way before the transfer began; their outcome will never be seen here.
   */
  void installsSnapshotAt(long index) {
    pending.forbidRetries();
    giveUp(index, 0, snapshotEpoch);
  }

  /** Notes that these entries are on their way to the apply agent. */
  void committed(List<Entry> entries) {
    if (entries.isEmpty() || entries.get(entries.size() - 1).term() < term) {
      return;
    }
    term = NOTHING;
    Entry last = entries.get(entries.size() - 1);
    giveUp(last.index(), last.term(), epoch);
  }

  /** Once that index is applied, requests proposed before an epoch are lost. */
  private void giveUp(long index, long entryTerm, int lost) {
    whenApplied.accept(
        () -> {
          appliedTerm = Math.max(appliedTerm, entryTerm);
          lostEpoch = Math.max(lostEpoch, lost);
        },
        index);
  }
}
