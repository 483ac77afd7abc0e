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
  private final Kv kv;
  private final Watches watches;
  private final Leases leases;
  private final String name;
  private final QueuePolicy policy;
  private final Bytes value;

  NamedLock(
      ClientRuntime calls,
      Kv kv,
      Watches watches,
      Leases leases,
      String name,
      QueuePolicy policy,
      Bytes value) {
    this.calls = calls;
    this.kv = kv;
    this.watches = watches;
    this.leases = leases;
    this.name = name;
    this.policy = policy;
    this.value = value;
  }

  /**
   * Acquires the lock, waiting for it if necessary. It gets a lease of its own, which is revoked
   * when the lock is released.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<HeldLock> acquire(Duration ttl) {
    Reply<HeldLock> acquired = new Reply<>();
    acquired.cancelHasNoEffect();
    Reply<Lease> granting = leases.grant(ttl);
    acquired.onCancel(() -> granting.cancel(true));
    var unused =
        granting.whenComplete(
            (lease, failure) -> {
              if (failure != null) {
                acquired.completeExceptionally(failure);
              } else {
                acquireUnder(lease, acquired);
              }
            });
    return acquired;
  }

  private void acquireUnder(Lease lease, Reply<HeldLock> acquired) {
    Reply<QueueTicket> entering = queued(lease).enter(value, true);
    acquired.onCancel(() -> entering.cancel(true));
    if (acquired.isDone()) {
      boolean ignored = entering.cancel(true);
    }
    var unused =
        entering.whenComplete(
            (ticket, failure) -> {
              if (failure != null) {
                acquired.completeExceptionally(failure);
              }
              if (failure != null || !acquired.complete(new HeldLock(ticket, true))) {
                var unusedRevoked = lease.revoke();
              }
            });
  }

  /**
   * Acquires the lock under an existing lease, waiting for it if necessary. The lock is lost when
   * the lease ends. A second acquisition under the same lease waits like any other.
   */
  public Reply<HeldLock> acquire(Lease lease) {
    QueueTicket ticket = queued(lease);
    return ticket.tie(
        (Reply<HeldLock>) ticket.enter(value, true).thenApply(it -> new HeldLock(it, false)));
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
                .thenApply(got -> Optional.ofNullable(got).map(it -> new HeldLock(it, false))));
  }

  private QueueTicket queued(Lease lease) {
    return new QueueTicket(kv, watches, name, lease, policy);
  }
}
