package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import java.util.ArrayList;
import java.util.List;

/**
 * Binds proposals to the term in which they are made. A leader refuses a forwarded proposal that
 * names another term than its own. So a fenced proposal that has not been applied when an entry of
 * a later term is, will never be, and can be proposed again. Node agent only.
 *
 * <p>Leaders that run other software may not check the term, see {@link
 * MessageGuard#checksProposalTerm}.
 */
final class ProposalFence {

  /** The term of a proposal that may be appended in any term. */
  static final long NONE = 0;

  private final RaftCore core;
  private final MessageGuard guard;

  /** The newest term whose leader is known to check the term of proposals. */
  private long checkedTerm;

  ProposalFence(RaftCore core, MessageGuard guard) {
    this.guard = guard;
    this.core = core;
  }

  /** Notes a message from another member. */
  void received(Message message) {
    boolean fromLeader =
        message.type() == MessageType.HEARTBEAT || message.type() == MessageType.APPEND;
    if (fromLeader && guard.checksProposalTerm(message)) {
      checkedTerm = Math.max(checkedTerm, message.term());
    }
  }

  /** The only term in which a proposal made now can be appended, or {@link #NONE}. */
  long term() {
    return core.isLeader() || core.term() == checkedTerm ? core.term() : NONE;
  }

  /** Adds the term to forwarded proposals, which Raft sends in the turn in which they are made. */
  @SuppressWarnings("ReferenceEquality")
  List<Message> apply(List<Message> messages) {
    List<Message> fenced = messages;
    for (int i = 0; i < messages.size(); i++) {
      if (messages.get(i).type() == MessageType.PROPOSE) {
        fenced = fenced == messages ? new ArrayList<>(messages) : fenced;
        fenced.set(i, messages.get(i).withLogTerm(term()));
      }
    }
    return fenced;
  }
}
