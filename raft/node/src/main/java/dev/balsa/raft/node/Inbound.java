package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import java.util.function.Consumer;

/**
 * The side of a node that its {@link Transport} calls. Thread-safe; no method blocks. Under
 * overload, messages and hints are dropped, as a network might drop them.
 */
public final class Inbound {

  private final long memberId;
  private final NodeInbox<?> inbox;
  private final Waker waker;

  /** Null until the node starts. */
  private volatile SnapshotProvider provider;

  Inbound(long memberId, NodeInbox<?> inbox, Waker waker) {
    this.memberId = memberId;
    this.inbox = inbox;
    this.waker = waker;
  }

  void started(SnapshotProvider snapshots) {
    provider = snapshots;
  }

  /**
   * Takes a message from another member, except a SNAPSHOT message.
   *
   * @return false if it was dropped: this member is overloaded, or the message is not for it
   */
  public boolean receive(Message message) {
    return message.to() == memberId
        && message.type() != MessageType.SNAPSHOT
        && offer(new NodeInbox.PeerEvent.FromPeer(message));
  }

  /** Notes that a message to that member was probably lost. */
  public void unreachable(long id) {
    offer(new NodeInbox.PeerEvent.PeerUnreachable(id));
  }

  /** Notes that the process of that member has most likely ended; this shortens an election. */
  public void gone(long id) {
    offer(new NodeInbox.PeerEvent.PeerGone(id));
  }

  /**
   * Returns a message with proposals that was not sent and never will be, so that they are retried.
   */
  public void undelivered(Message message) {
    offer(new NodeInbox.PeerEvent.Undelivered(message));
  }

  private boolean offer(NodeInbox.PeerEvent event) {
    boolean taken = inbox.offer(event);
    waker.wake();
    return taken;
  }

  /**
   * Notes that a snapshot has begun to arrive. It may contain commands that clients of this member
   * are waiting for; with this call, they fail once it is installed instead of at their timeout.
   */
  public void snapshotArriving() {
    inbox.post(new NodeInbox.Event.SnapshotArriving());
  }

  /**
   * Takes a snapshot from another member; the node installs it if it is needed, and then closes it.
   *
   * @param snapshot must be durable already, beside the current state: the log is replaced before
   *     the state, and after a crash in between the state machine has to recover from the snapshot
   */
  public void receiveSnapshot(Message message, Snapshot snapshot) {
    inbox.post(new NodeInbox.Event.SnapshotArrived(message, snapshot));
  }

  /** Reports whether a snapshot that this member sent to that one has arrived. */
  public void snapshotEnded(long id, boolean ok) {
    if (!provider.ended(id, ok)) {
      inbox.post(new NodeInbox.Event.SnapshotEnded(id, ok));
    }
  }

  /**
   * Sends a snapshot to a third member in place of the leader.
   *
   * @param request the leader's SNAPSHOT message to the receiver
   * @param whenOver called once with the message that went with the snapshot; null if it did not
   *     arrive
   */
  public void provideSnapshot(Message request, Consumer<Message> whenOver) {
    if (provider == null) {
      whenOver.accept(null);
    } else {
      provider.send(request, whenOver);
    }
  }
}
