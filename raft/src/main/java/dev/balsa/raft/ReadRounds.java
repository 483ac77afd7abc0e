package dev.balsa.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The linearizable reads that wait until a quorum confirms the leadership (Raft thesis, section
 * 6.4).
 *
 * <p>A round is a heartbeat with a number to a quorum or to all voters. It covers all reads that
 * are waiting when it starts, those of followers included. When a quorum has acknowledged that
 * number or a later one, no other leader had been elected before the round started, so the reads
 * may be served at the commit index of its start.
 *
 * <pre>
 *   reads a b        -- round 7, commit 41 --&gt;   answers from a quorum   --&gt;  a, b may read at 41
 *   reads c d e (arrive meanwhile)  -- round 8, commit 44 --&gt; ...
 * </pre>
 *
 * <p>A follower's request names its term, and so acknowledges the leader itself: the follower had
 * voted for no newer leader when it asked. In a cluster of three voters these two are a quorum, and
 * the leader answers at once without a round.
 *
 * <p>A leader does not rely on a lease, although that would save the round (section 6.4.1). A lease
 * depends on the clock, which may stand still while a virtual machine is suspended. Meanwhile the
 * other members may elect a new leader and commit writes, and the old leader would return outdated
 * values when it resumes.
 */
final class ReadRounds {

  /** The maximum number of rounds in flight; later reads wait until one ends. */
  private static final int MAX_ROUNDS = 16;

  private record Read(long from, long context) {}

  private record Round(long number, long index, List<Read> reads) {}

  private final MemberState member;
  private final Replicator peers;
  private final ArrayDeque<Round> inFlight = new ArrayDeque<>();
  private List<Read> waiting = new ArrayList<>();
  private int pending;
  private long newest;

  /** See {@link LeaderPacing#expectRoundsToEnd}. */
  private boolean batching;

  /** Whether the newest round went to a quorum only. */
  private boolean sentToQuorumOnly;

  ReadRounds(MemberState member, Replicator peers) {
    this.member = member;
    this.peers = peers;
  }

  /** Adds a read. Returns false if too many are pending. */
  boolean add(long from, long context) {
    if (pending >= member.config.maxPendingReads()) {
      return false;
    }
    waiting.add(new Read(from, context));
    pending++;
    return true;
  }

  /** Whether reads wait for a round that may start now. */
  boolean isDue() {
    return !waiting.isEmpty() && inFlight.size() < (batching ? 1 : MAX_ROUNDS);
  }

  boolean isInFlight() {
    return !inFlight.isEmpty();
  }

  void setBatching(boolean isBatching) {
    batching = isBatching;
    if (!batching && sentToQuorumOnly && isInFlight()) {
      startRound();
    }
  }

  long newest() {
    return newest;
  }

  /** Starts a round for all waiting reads. */
  void start(long commit) {
    newest++;
    inFlight.add(new Round(newest, commit, waiting));
    waiting = new ArrayList<>();
    startRound();
  }

  private void startRound() {
    sentToQuorumOnly = batching && !member.membership.members().isJoint();
    peers.confirmRound(newest, sentToQuorumOnly);
  }

  /**
   * Completes this round and all before it: a quorum has acknowledged it. Returns whether there was
   * any.
   */
  boolean confirm(long number) {
    boolean any = !inFlight.isEmpty() && inFlight.peek().number() <= number;
    while (!inFlight.isEmpty() && inFlight.peek().number() <= number) {
      Round round = inFlight.poll();
      pending -= round.reads().size();
      for (Read read : round.reads()) {
        answer(read.from(), read.context(), round.index());
      }
    }
    return any;
  }

  /** Answers a read that needs no further confirmation. */
  void answer(long from, long context, long index) {
    if (from == member.id) {
      member.completeRead(context, index);
    } else {
      member.outbox.send(Message.readIndexReply(member.id, from, member.term(), index, context));
      peers.awaitsCommit(from, index);
    }
  }
}
