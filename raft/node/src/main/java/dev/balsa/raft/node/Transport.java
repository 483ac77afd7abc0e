package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import java.util.List;

/**
 * The connections to the other members. No call blocks, and any message may be lost. What arrives
 * goes to {@link RaftNode#inbound}.
 *
 * <p>Methods are called by the thread that runs consensus unless they say otherwise. A transport
 * that manages connections or threads can also implement {@link TransportHooks}.
 */
public interface Transport {

  /**
   * Sends messages, each to the member it names. Messages to one member arrive in order or not at
   * all, except that small ones may overtake large ones. None may arrive twice: retrying proposals
   * is safe only because of that. Proposals that were certainly not sent may be returned through
   * {@link Inbound#undelivered}; otherwise they count as lost, and their callers cannot tell
   * whether they took effect. Never called with a SNAPSHOT message.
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
}
