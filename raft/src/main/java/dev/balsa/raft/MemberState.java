package dev.balsa.raft;

import java.util.ArrayList;
import java.util.List;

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
