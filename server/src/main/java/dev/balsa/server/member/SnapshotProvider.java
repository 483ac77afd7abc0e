package dev.balsa.server.member;

import dev.balsa.raft.Message;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Sends snapshots of this member's store to others when the leader asks for it, so that an observer
 * that has to catch up does not cost the leader anything. Thread-safe.
 */
final class SnapshotProvider {

  private final ReadApi reads;
  private final SnapshotSender.Copier copier;
  private final Environment environment;
  private final PeerLink peers;

  /** The snapshots under way, by receiver. */
  private final Map<Long, Delivery> deliveries = new ConcurrentHashMap<>();

  /** A snapshot under way, and who waits for its end. */
  private record Delivery(Message message, Consumer<Message> whenOver) {}

  SnapshotProvider(
      ReadApi reads, SnapshotSender.Copier copier, Environment environment, PeerLink peers) {
    this.reads = reads;
    this.copier = copier;
    this.environment = environment;
    this.peers = peers;
  }

  /**
   * Sends a snapshot that is at least as new as what the leader has committed by now: the receiver
   * may have become a member only a moment ago.
   *
   * @param request the leader's SNAPSHOT message to the receiver
   * @param whenOver called once with the message that went with the snapshot; null if it did not
   *     arrive
   */
  void send(Message request, Consumer<Message> whenOver) {
    Delivery delivery = new Delivery(request, whenOver);
    if (deliveries.size() >= SnapshotSender.MAX_UNDER_WAY
        || deliveries.putIfAbsent(request.to(), delivery) != null) {
      whenOver.accept(null);
      return;
    }
    reads.linearize(
        ReadReply.of(
            view -> {
              if (!environment.execute(() -> copyAndSend(request, whenOver))) {
                over(request.to(), false);
              }
            },
            error -> over(request.to(), false)));
  }

  private void copyAndSend(Message request, Consumer<Message> whenOver) {
    StoreLocation.Outgoing snapshot = SnapshotSender.copy(copier, request, false);
    if (snapshot == null) {
      over(request.to(), false);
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
  boolean over(long to, boolean ok) {
    Delivery delivery = deliveries.remove(to);
    if (delivery != null) {
      delivery.whenOver().accept(ok ? delivery.message() : null);
    }
    return delivery != null;
  }
}
