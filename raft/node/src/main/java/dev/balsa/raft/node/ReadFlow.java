package dev.balsa.raft.node;

import dev.balsa.raft.RaftCore;
import dev.balsa.raft.ReadState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Confirms linearizable reads with the leader (ReadIndex). Node agent only.
 *
 * <pre>
 *   waiting reads      -> a round, with a number that is unique across restarts of this member
 *   reads that come while a round is under way -> the next round, as soon as that one ends
 *   the leader's index -> wait until that is applied here, then read
 *   no answer for 500 ms, or another leader -> ask again, under a new number
 *   no leader          -> wait for one
 *   no answer for the request time-out -> an error
 * </pre>
 *
 * <p>An index is valid for every read that began before it was requested. So a round takes the
 * answer to its first request or to any later one, and asking again never delays it, however slow
 * the link is.
 *
 * <p>The numbers start at a random point: otherwise a leader's answer to a request from before a
 * restart could be taken for the answer to a new one, and its index would be too old.
 */
final class ReadFlow<V> {

  /** How long to wait for the leader's answer before asking again; etcd's number. */
  static final long RETRY_NANOS = 500_000_000L;

  /** Rounds under way at once; reads that come later wait in the inbox. */
  static final int MAX_ROUNDS = 16;

  /**
   * How long reads wait for the end of a round before the next one starts. Members nearby answer
   * sooner, so that few rounds, which all members pay for, serve many reads; to distant ones
   * several rounds are on their way at once.
   */
  static final long MAX_DELAY_NANOS = 1_000_000L;

  /**
   * Without a leader, reads that arrive within this time share a round, so that there are few
   * rounds.
   */
  private static final long GATHER_NANOS = 50_000_000L;

  private final class Round {
    final List<ReadCallback<V>> reads = new ArrayList<>();
    final long sinceNanos;

    /** The number of the first request that was made after all its reads had begun. */
    long firstContext;

    long askedNanos;

    Round(long nowNanos) {
      this.sinceNanos = nowNanos;
    }
  }

  private final RaftCore core;
  private final NodeInbox<V> inbox;
  private final long timeoutNanos;
  private final Consumer<WaitingReads.Round<V>> confirmed;
  private final ArrayDeque<Round> rounds = new ArrayDeque<>();
  private long nextContext;

  /** Whether new reads wait for the end of a round, or for the deadline. */
  private boolean deferred;

  /**
   * @param firstContext a random number
   * @param confirmed gets the reads whose index is known
   */
  ReadFlow(
      RaftCore core,
      NodeInbox<V> inbox,
      long timeoutNanos,
      long firstContext,
      Consumer<WaitingReads.Round<V>> confirmed) {
    this.core = core;
    this.inbox = inbox;
    this.timeoutNanos = timeoutNanos;
    this.nextContext = firstContext;
    this.confirmed = confirmed;
  }

  /** Puts all waiting reads into one round, if it is time for one. Returns how many. */
  int start(long nowNanos) {
    boolean led = core.leaderId() != 0;
    defer(led && !mayStartRound(nowNanos));
    if (deferred) {
      return 0;
    }
    ReadCallback<V> first = inbox.pollRead();
    if (first == null) {
      return 0;
    }
    Round round = led ? new Round(nowNanos) : gathering(nowNanos);
    int count = 0;
    for (ReadCallback<V> read = first; read != null; read = inbox.pollRead()) {
      round.reads.add(read);
      count++;
    }
    round.firstContext = nextContext++;
    round.askedNanos = nowNanos;
    if (led && !core.readIndex(round.firstContext)) {
      round.reads.forEach(read -> read.onFailure(Failure.OVERLOADED));
    } else if (rounds.peekLast() != round) {
      rounds.add(round);
    }
    defer(led && !mayStartRound(nowNanos));
    return count;
  }

  private void defer(boolean defer) {
    deferred = defer;
    inbox.deferReads(defer);
  }

  private boolean mayStartRound(long nowNanos) {
    return rounds.isEmpty()
        || (rounds.size() < MAX_ROUNDS
            && nowNanos - rounds.peekLast().askedNanos >= MAX_DELAY_NANOS);
  }

  /** When {@link #start} must be called again at the latest. */
  long deadlineNanos() {
    return !deferred || rounds.isEmpty() || rounds.size() >= MAX_ROUNDS
        ? Long.MAX_VALUE
        : rounds.peekLast().askedNanos + MAX_DELAY_NANOS;
  }

  /** The round that a read joins while there is no leader; it has not been sent yet. */
  private Round gathering(long nowNanos) {
    Round last = rounds.peekLast();
    boolean joins = last != null && nowNanos - last.sinceNanos < GATHER_NANOS;
    return joins ? last : new Round(nowNanos);
  }

  /** Asks again for all rounds, with one request, because there may be a new leader. */
  void leaderIsKnown(long nowNanos) {
    rounds.forEach(round -> round.askedNanos = nowNanos - RETRY_NANOS);
    askAgain(nowNanos);
  }

  private void askAgain(long nowNanos) {
    boolean due = false;
    for (Round round : rounds) {
      if (nowNanos - round.askedNanos >= RETRY_NANOS) {
        round.askedNanos = nowNanos;
        due = true;
      }
    }
    if (due) {
      // A refusal is treated like a lost request: both are repeated.
      boolean unused = core.readIndex(nextContext++);
    }
  }

  /** Takes the leader's answer. */
  void answered(ReadState state) {
    for (Iterator<Round> each = rounds.iterator(); each.hasNext(); ) {
      Round round = each.next();
      if (wasRequestedSince(round.firstContext, state.context())) {
        each.remove();
        releaseConfirmations(round.reads);
        confirmed.accept(new WaitingReads.Round<>(state.index(), round.reads));
      }
    }
  }

  /** Whether this process has used a number since {@code first}; the numbers may wrap around. */
  private boolean wasRequestedSince(long first, long context) {
    return Long.compareUnsigned(context - first, nextContext - first) < 0;
  }

  private void releaseConfirmations(List<ReadCallback<V>> reads) {
    for (int i = reads.size() - 1; i >= 0; i--) {
      if (reads.get(i).onlyConfirmsLeader()) {
        confirmed.accept(new WaitingReads.Round<>(0, List.of(reads.remove(i))));
      }
    }
  }

  /** Repeats unanswered requests, and fails reads that have timed out. */
  void tick(long nowNanos) {
    for (Iterator<Round> each = rounds.iterator(); each.hasNext(); ) {
      Round round = each.next();
      if (nowNanos - round.sinceNanos >= timeoutNanos) {
        each.remove();
        round.reads.forEach(read -> read.onFailure(Failure.TIMEOUT));
      }
    }
    askAgain(nowNanos);
  }

  /** Refuses the waiting reads and all later ones. */
  void close() {
    CloseSteps.runAll(
        inbox::closeReads,
        () -> CloseSteps.drain(rounds::poll, round -> WaitingReads.refuse(round.reads)));
  }
}
