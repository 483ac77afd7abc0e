package dev.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The state that a member keeps in every role. */
final class MemberState {

  final RaftConfig config;
  final long id;
  final Ballot ballot;
  final RaftLog log;
  final Membership membership;
  final MessageOutbox outbox;

  /** Ticks since the start, the only clock of this package. */
  long ticks;

  /** The newest snapshot that is durable here. */
  SnapshotMetadata snapshot;

  /** See {@link RemovalHandover}. */
  Predicate<Entry> removesSelf = change -> false;

  private List<ReadState> readStates = new ArrayList<>();

  MemberState(RaftConfig config, RestoredState restored) {
    this.config = config;
    id = config.memberId();
    ballot = new Ballot(restored.hardState());
    log =
        new RaftLog(
            restored.snapshot(),
            restored.entries(),
            restored.hardState().commit(),
            restored.appliedIndex());
    membership = new Membership(id, restored.members());
    snapshot = restored.snapshot();
    outbox = new MessageOutbox(ballot, log, restored.hardState());
  }

  long term() {
    return ballot.term();
  }

  /**
   * The commit index that others may learn. If every quorum needs this member, they learn of a
   * configuration change only when this member cannot forget it any more: it would wait for ever
   * for the vote of a member that has stopped because it was removed.
   */
  long announcedCommit() {
    long stable = log.stable.index();
    return stable < log.commit() && membership.isSelfInEveryQuorum() ? stable : log.commit();
  }

  /**
   * Adopts the commit index of a vote request or its reply, of any term, if the logs match there
   * and it commits a configuration change. Without this a group could stay without a leader for
   * ever: the member with the longest log may not know that it votes now, and one with a shorter
   * log may not know that it no longer needs that member's vote.
   *
   * <p>The sender's term comes with it. A leader of an earlier term may lack the committed entries,
   * so this member must no longer follow it.
   */
  boolean learnsOfConfChange(Message message) {
    if (message.commitTerm() == 0
        || !log.matches(message.commit(), message.commitTerm())
        || log.firstConfChangeBetween(log.commit(), message.commit()) == 0) {
      return false;
    }
    long sendersTerm = message.term() - (message.type() == MessageType.PRE_VOTE ? 1 : 0);
    if (sendersTerm > term()) {
      ballot.enterTerm(sendersTerm);
    }
    return log.commitTo(message.commit());
  }

  void completeRead(long context, long index) {
    readStates.add(new ReadState(context, index));
  }

  boolean hasReadStates() {
    return !readStates.isEmpty();
  }

  List<ReadState> takeReadStates() {
    if (readStates.isEmpty()) {
      return List.of();
    }
    List<ReadState> taken = readStates;
    readStates = new ArrayList<>();
    return taken;
  }
}
