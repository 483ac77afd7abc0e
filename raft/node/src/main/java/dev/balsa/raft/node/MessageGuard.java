package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Message;
import java.util.List;

/**
 * Checks the messages that Raft receives, and marks those that it sends: for safeguards beyond
 * Raft's failure model, such as against members that have lost their disk. Called by the thread
 * that runs consensus; an exception stops the node. By default, everything passes.
 */
public interface MessageGuard {

  /** Whether Raft may see an incoming message. */
  default boolean admits(Message message) {
    return true;
  }

  /** Returns outgoing messages as they are to be sent. */
  default List<Message> stamp(List<Message> messages) {
    return messages;
  }

  /**
   * Whether the leader that sent a message refuses proposals that were forwarded in another term,
   * as a {@link RaftNode} does. Only then are proposals repeated after a change of leader.
   */
  default boolean checksProposalTerm(Message fromLeader) {
    return true;
  }

  /** Notes committed entries, before they are applied. */
  default void committed(List<Entry> entries) {}

  /** Notes that Raft has accepted the snapshot of this message in place of the log. */
  default void replacedBy(Message message) {}

  /** Called at each tick. */
  default void tick() {}
}
