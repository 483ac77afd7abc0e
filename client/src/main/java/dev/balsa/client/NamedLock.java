package dev.balsa.client;

import dev.balsa.api.WellFormedText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A mutex, a semaphore or one side of a read-write lock. Clients that acquire it wait in a queue of
 * keys, first come, first served; a client that dies leaves the queue when its lease ends.
 * Thread-safe.
 *
 * <pre>{@code
 * NamedLock licences = client.locks().semaphore("licences", 3);
 * licences.withLock(Duration.ofSeconds(10), one ->
 *     client.kv().commit(Txn.when(one.held()).then(Put.of("used/by", "me"))).await());
 * Optional<HeldLock> soon =
 *     licences.tryAcquire(Duration.ofSeconds(10), Duration.ofMillis(500)).await();
 * }</pre>
 */
public final class NamedLock {

  private final QueueWatches queues;
  private final SessionPool sessions;
  private final ThreadLocks threads;
  private final String name;
  private final QueuePolicy policy;
  private final Bytes value;

  NamedLock(
      QueueWatches queues,
      SessionPool sessions,
      ThreadLocks threads,
      String name,
      QueuePolicy policy,
      Bytes value) {
    this.queues = queues;
    this.sessions = sessions;
    this.threads = threads;
    this.name = WellFormedText.require(name);
    this.policy = policy;
    this.value = value;
  }

  /** Runs a function under the lock, as {@link Locks#withLock} does under a mutex. */
  public <T extends @Nullable Object> T withLock(
      Duration ttl, Function<? super HeldLock, ? extends T> work) {
    refuseDeadlock();
    HeldLock lock = acquire(ttl).await();
    T result;
    RuntimeException thrown = null;
    try {
      result = threads.run(name, policy, lock, work);
    } catch (RuntimeException failure) {
      thrown = failure;
      throw failure;
    } finally {
      lock.closeQuietly();
      if (thrown != null) {
        lock.addLossTo(thrown);
      }
    }
    if (lock.wasLost()) {
      throw lock.loss();
    }
    return result;
  }

  /** See {@link ThreadLocks#refuseDeadlock}. */
  void refuseDeadlock() {
    threads.refuseDeadlock(name, policy);
  }

  /** Runs asynchronous work under the lock, as {@link Locks#withLockAsync} does under a mutex. */
  public <T extends @Nullable Object> Reply<T> withLockAsync(
      Duration ttl, Function<? super HeldLock, ? extends CompletionStage<T>> work) {
    return new LockScope<>(acquire(ttl), work).begin();
  }

  /**
   * Acquires the lock, waiting for it if necessary. The client provides the lease, and keeps it for
   * its next lock.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<HeldLock> acquire(Duration ttl) {
    return acquire(ttl, WaitLimit.FOREVER, Function.identity());
  }

  private <T> Reply<T> acquire(Duration ttl, WaitLimit limit, Function<HeldLock, T> result) {
    return new SessionAcquisition<>(
            queues.engine,
            () -> sessions.open(ttl, false),
            lease -> ticket(lease, false),
            limit,
            result)
        .begin()
        .acquired();
  }

  /**
   * Begins an acquisition under the lease that all of the client's reentrant locks share. Callbacks
   * on its replies and on that of the release must not block.
   */
  SessionAcquisition<HeldLock> acquireInSharedSession(Duration ttl, WaitLimit limit) {
    return new SessionAcquisition<HeldLock>(
            queues.engine,
            () -> sessions.open(ttl, true),
            lease -> ticket(lease, true),
            limit,
            lock -> lock)
        .begin();
  }

  /**
   * Acquires the lock under an existing lease, waiting for it if necessary. The lock is lost when
   * the lease ends. A second acquisition under the same lease waits like any other.
   */
  public Reply<HeldLock> acquire(Lease lease) {
    return ticket(lease, false).acquire(WaitLimit.FOREVER, HeldLock::underOwnLease);
  }

  /**
   * Acquires the lock, waiting at most for {@code timeout} for other owners. If that is not enough,
   * the result is empty and the client leaves the queue. A free lock is acquired even if the
   * requests for that take longer. So during an outage the reply fails when its requests time out,
   * which can take several times the client's request timeout. Use {@link Reply#await(Duration)} to
   * limit the whole wait.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<Optional<HeldLock>> tryAcquire(Duration ttl, Duration timeout) {
    return acquire(ttl, WaitLimit.of(timeout, queues.engine), Optional::ofNullable);
  }

  /**
   * Acquires the lock, waiting at most for {@code timeout} for other owners. If that is not enough,
   * the result is empty and the client leaves the queue. A free lock is acquired even if the
   * requests for that take longer. So during an outage the reply fails when its requests time out,
   * which can take several times the client's request timeout. Use {@link Reply#await(Duration)} to
   * limit the whole wait.
   */
  public Reply<Optional<HeldLock>> tryAcquire(Lease lease, Duration timeout) {
    return tryAcquire(lease, WaitLimit.of(timeout, queues.engine));
  }

  Reply<Optional<HeldLock>> tryAcquire(Lease lease, WaitLimit limit) {
    return ticket(lease, false)
        .acquire(limit, got -> Optional.ofNullable(got).map(HeldLock::underOwnLease));
  }

  private QueueTicket ticket(Lease lease, boolean inline) {
    return new QueueTicket(queues, name, lease, policy, value, inline);
  }
}
