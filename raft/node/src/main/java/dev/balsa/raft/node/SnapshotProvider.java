package dev.balsa.raft.node;

import dev.balsa.raft.Message;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Sends snapshots to other members when the leader asks for it, so that an observer that has to
 * catch up does not cost the leader anything. Thread-safe.
 */
final class SnapshotProvider {

  /** A snapshot under way, and the callback for its end. */
  private record Delivery(Message message, Consumer<Message> whenOver) {}

  private final RaftNode<?, ?> node;
  private final SnapshotMaker maker;
  private final NodeEnvironment environment;
  private final Transport peers;

  /** The snapshots under way, by receiver. */
  private final Map<Long, Delivery> deliveries = new ConcurrentHashMap<>();

  SnapshotProvider(
      RaftNode<?, ?> node, SnapshotMaker maker, NodeEnvironment environment, Transport peers) {
    this.node = node;
    this.maker = maker;
    this.environment = environment;
    this.peers = peers;
  }

  /**
   * Sends a snapshot that is at least as new as what the leader has committed by now: the receiver
   * may have become a member only a moment ago.
   */
  void send(Message request, Consumer<Message> whenOver) {
    if (deliveries.size() >= SnapshotSender.MAX_UNDER_WAY
        || deliveries.putIfAbsent(request.to(), new Delivery(request, whenOver)) != null) {
      whenOver.accept(null);
      return;
    }
    node.read(
        ReadCallback.of(
            view -> {
              if (!environment.execute(
                  NodeEnvironment.Job.SNAPSHOT, () -> makeAndSend(request, whenOver))) {
                ended(request.to(), false);
              }
            },
            failure -> ended(request.to(), false)));
  }

  private void makeAndSend(Message request, Consumer<Message> whenOver) {
    Snapshot snapshot = maker.make(request, false);
    if (snapshot == null) {
      ended(request.to(), false);
      return;
    }
    Message message = request.withSnapshot(snapshot.mark());
    deliveries.put(request.to(), new Delivery(message, whenOver));
    peers.sendSnapshot(message, snapshot);
  }

  /**
   * Called at the end of every transfer from this member.
   *
   * @return false if this class did not start it
   */
  boolean ended(long to, boolean ok) {
    Delivery delivery = deliveries.remove(to);
    if (delivery != null) {
      delivery.whenOver().accept(ok ? delivery.message() : null);
    }
    return delivery != null;
  }
}
