package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.RaftCore;
import java.util.List;
import java.util.function.Consumer;

/**
 * The connections to the other members. No call blocks, and any message may be lost. What arrives
 * goes to {@link RaftNode#inbound}.
 *
 * <p>Three methods are required. Methods are called by the thread that runs consensus unless they
 * say otherwise.
 */
public interface Transport {

  /**
   * Sends messages, each to the member it names. Messages to one member arrive in order or not at
   * all, except that small ones may overtake large ones. None may arrive twice: retrying proposals
   * is safe only because of that. Proposals that were certainly not sent may be returned through
   * {@link Inbound#undelivered}. Never called with a SNAPSHOT message.
   */
  void send(List<Message> messages);

  /**
   * Sends a snapshot and its SNAPSHOT message to {@link Inbound#receiveSnapshot} of the member that
   * the message names. Closes the snapshot, and reports the result exactly once to this member's
   * {@link Inbound#snapshotEnded}. Any thread.
   */
  void sendSnapshot(Message message, Snapshot snapshot);

  /** Whether there is a connection to that member, as far as this one knows. Any thread. */
  boolean isConnected(long memberId);

  /** Sets the current members. */
  default void setMembers(Members members) {}

  /** Called at each tick, to repair broken connections. */
  default void tick() {}

  /** Whether {@link #tick} may come a heartbeat interval late, because no connection is broken. */
  default boolean isSettled() {
    return false;
  }

  /**
   * Whether a connected member should campaign before this one, see {@link RaftCore#setPatient}.
   */
  default boolean defersCampaign() {
    return false;
  }

  /**
   * Calls {@link Inbound#provideSnapshot} on an observer, which sends a snapshot in place of this
   * leader.
   */
  default void sendSnapshotFrom(long memberId, Message request, Consumer<Message> whenOver) {
    whenOver.accept(null);
  }

  /**
   * Runs consensus on the thread that sends and receives its messages, if there is one, so that no
   * message waits for another thread to wake up.
   *
   * @return null if there is no such thread
   */
  default AgentHandle start(Agent consensus) {
    return null;
  }
}
