package dev.balsa.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A mutex, a semaphore or one side of a read-write lock. Clients that acquire it wait in a queue of
 * keys, first come, first served; a client that dies leaves the queue when its lease ends.
 * Thread-safe.
 *
 * <pre>{@code
 * NamedLock licences = client.locks().semaphore("licences", 3);
 * try (HeldLock one = licences.acquire(Duration.ofSeconds(10)).await()) {
 *   client.kv().commit(Txn.when(one.held()).then(Put.of("used/by", "me"))).await();
 * }
 * Optional<HeldLock> soon =
 *     licences.tryAcquire(Duration.ofSeconds(10), Duration.ofMillis(500)).await();
 * }</pre>
 */
public final class NamedLock {

  private final ClientRuntime calls;
  private final QueueWatches queues;
  private final SessionPool sessions;
  private final String name;
  private final QueuePolicy policy;
  private final Bytes value;

  NamedLock(
      ClientRuntime calls,
      QueueWatches queues,
      SessionPool sessions,
      String name,
      QueuePolicy policy,
      Bytes value) {
    this.calls = calls;
    this.queues = queues;
    this.sessions = sessions;
    this.name = name;
    this.policy = policy;
    this.value = value;
  }

  /**
   * Acquires the lock, waiting for it if necessary. The client provides the lease, and keeps it for
   * its next lock.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<HeldLock> acquire(Duration ttl) {
    return new SessionAcquisition(() -> sessions.open(ttl, false), this::queued, value, true)
        .begin()
        .acquired();
  }

  /**
   * Begins an acquisition under the lease that all of the client's reentrant locks share. Callbacks
   * on its replies and on that of the release must not block.
   */
  SessionAcquisition acquireInSharedSession(Duration ttl, boolean wait) {
    return new SessionAcquisition(
            () -> sessions.open(ttl, true), lease -> queued(lease).completeInline(), value, wait)
        .begin();
  }

  /**
   * Acquires the lock under an existing lease, waiting for it if necessary. The lock is lost when
   * the lease ends. A second acquisition under the same lease waits like any other.
   */
  public Reply<HeldLock> acquire(Lease lease) {
    QueueTicket ticket = queued(lease);
    return ticket.tie(
        (Reply<HeldLock>) ticket.enter(value, true).thenApply(it -> new HeldLock(it, null)));
  }

  /**
   * Acquires the lock, waiting at most for {@code timeout}. If that is not enough, the result is
   * empty and the client has left the queue.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<Optional<HeldLock>> tryAcquire(Duration ttl, Duration timeout) {
    return TimedAcquisition.of(acquire(ttl), timeout, calls, HeldLock::close);
  }

  /**
   * Acquires the lock, waiting at most for {@code timeout}. If that is not enough, the result is
   * empty and the client has left the queue.
   */
  public Reply<Optional<HeldLock>> tryAcquire(Lease lease, Duration timeout) {
    return TimedAcquisition.of(acquire(lease), timeout, calls, HeldLock::close);
  }

  /** Acquires the lock if that is possible without waiting. */
  Reply<Optional<HeldLock>> tryAcquire(Lease lease) {
    QueueTicket ticket = queued(lease);
    return ticket.tie(
        (Reply<Optional<HeldLock>>)
            ticket
                .enter(value, false)
                .thenApply(got -> Optional.ofNullable(got).map(it -> new HeldLock(it, null))));
  }

  private QueueTicket queued(Lease lease) {
    return queues.ticket(name, lease, policy);
  }
}
