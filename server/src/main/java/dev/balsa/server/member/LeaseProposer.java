package dev.balsa.server.member;

import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.raft.Entry;
import dev.balsa.server.member.leases.LeaseTimekeeper;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Proposes the leader's commands about leases. */
final class LeaseProposer implements LeaseTimekeeper.Proposer {

  private volatile LocalWrites writes;
  private volatile RestoredRevision restored;

  /** A second step before the node starts, because the node is built around the state machine. */
  void connect(LocalWrites ofNode, RestoredRevision ofMember) {
    writes = ofNode;
    restored = ofMember;
  }

  /** A new revision would cancel the jump of a restored cluster. */
  @Override
  public boolean canRevoke() {
    return !restored.isPending();
  }

  @Override
  public void revoke(
      long leaseId, long leaderTerm, Predicate<List<Entry>> isObsolete, Runnable whenDone) {
    if (!canRevoke()) { // the caller repeats it
      whenDone.run();
      return;
    }
    byte[] body = LeaseRevokeRequest.newBuilder().setID(leaseId).build().toByteArray();
    writes.propose(
        CommandKind.LEASE_REVOKE,
        body,
        Caller.SERVER,
        leaderTerm,
        isObsolete,
        outcome -> whenDone.run());
  }

  @Override
  public void checkpoint(byte[] body, long leaderTerm, Consumer<CommandOutcome> whenDone) {
    writes.proposeCheckpoint(body, leaderTerm, whenDone::accept);
  }
}
