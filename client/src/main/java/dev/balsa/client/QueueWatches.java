package dev.balsa.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The queues of locks and elections in which a client waits, each with one watch. Thread-safe. */
final class QueueWatches {

  private final ClientRuntime calls;
  private final Kv kv;
  private final Watches watches;
  private final Map<List<Object>, QueueWatch> byQueue = new ConcurrentHashMap<>();

  QueueWatches(ClientRuntime calls, Kv kv, Watches watches) {
    this.calls = calls;
    this.kv = kv;
    this.watches = watches;
  }

  /** Creates a ticket for a queue; it has not joined yet. */
  QueueTicket ticket(String name, Lease lease, QueuePolicy policy) {
    return new QueueTicket(calls, kv, this, name, lease, policy);
  }

  /**
   * Lets a ticket wait for its turn.
   *
   * @param seen the queue as it was when the ticket had joined; may be incomplete
   */
  QueueWatch add(QueueTicket ticket, Bytes prefix, QueuePolicy policy, GetResult seen) {
    // Revisions from before and after a restore cannot be compared, so the epoch is part of the id.
    List<Object> id = List.of(prefix, policy.permits(), policy.reader(), ticket.lease().epoch());
    while (true) {
      QueueWatch watch =
          byQueue.computeIfAbsent(
              id,
              any -> new QueueWatch(calls, kv, watches, prefix, policy, () -> byQueue.remove(id)));
      if (watch.add(ticket, seen)) {
        return watch;
      }
    }
  }
}
