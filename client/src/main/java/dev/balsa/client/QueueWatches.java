package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.Recovery;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The queues of locks and elections in which a client waits, each with one watch, and the keys in
 * them that it checks periodically. Thread-safe.
 */
final class QueueWatches {

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  final ClientContext engine;
  final Kv kv;
  final Watches watches;
  private final Set<Monitored> monitored;
  private final Map<List<Object>, QueueWatch> byQueue = new ConcurrentHashMap<>();
  private final Consumer<QueueWatches> schedule = QueueWatches::schedule;
  private final AtomicBoolean checkDue = new AtomicBoolean();
  private volatile boolean closed;

  /** A key that may need attention. One timer serves all, so that a short hold sets no alarm. */
  interface Monitored {

    /** Returns false if no further check is needed. */
    boolean check();

    /** Called when the client begins to close, while it still sends requests. */
    default void clientCloses() {}
  }

  QueueWatches(ClientContext engine, Kv kv, Watches watches) {
    this.engine = engine;
    this.kv = kv;
    this.watches = watches;
    monitored = engine.environment().newConcurrentSet();
  }

  /** See {@link LeaseQueueKeys#noteDeleted}. */
  void noteDeleted(Lease lease, Bytes key, long createdUpTo) {
    lease.queueKeys().noteDeleted(Bytes.from(engine.settings().namespace()).plus(key), createdUpTo);
  }

  void monitor(Monitored key) {
    monitored.add(key);
    checkLater();
  }

  private void checkLater() {
    if (!checkDue.get() && !monitored.isEmpty() && checkDue.compareAndSet(false, true)) {
      Recovery.run(schedule, this);
    }
  }

  private void schedule() {
    ClientTimer.Alarm ignored = engine.timer().after(CHECK_NANOS, this::check);
  }

  private void check() {
    monitored.removeIf(each -> !each.check());
    checkDue.set(false);
    checkLater();
  }

  /**
   * Ends all waits for a turn. Their deletes do not block this thread, even if the request queue is
   * full.
   */
  void close() {
    closed = true;
    Deliveries.run(() -> monitored.forEach(Monitored::clientCloses));
  }

  boolean isClosed() {
    return closed;
  }

  void forget(Monitored key) {
    monitored.remove(key);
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
              any -> new QueueWatch(engine, kv, watches, prefix, policy, () -> byQueue.remove(id)));
      if (watch.add(ticket, seen)) {
        return watch;
      }
    }
  }
}
