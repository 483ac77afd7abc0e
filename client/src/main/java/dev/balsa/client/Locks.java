package dev.balsa.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Distributed locks, semaphores, read-write locks and barriers. Thread-safe.
 *
 * <pre>{@code
 * client.locks().withLock("locks/printer", Duration.ofSeconds(10), lock -> {
 *   print(document, lock.fence());                  // the printer rejects smaller ones
 *   return null;
 * });
 * }</pre>
 *
 * <p>A lock depends on a lease, so it can be lost while its owner still believes that it holds it,
 * for example after a long pause of the process. Therefore also protect the resource itself: in the
 * store, use {@link HeldLock#held()} as a condition of each transaction; elsewhere, pass {@link
 * HeldLock#fence()} along as a fencing token and reject smaller ones.
 *
 * <h2>Handles</h2>
 *
 * <p>{@link #withLock} and {@link #withLockAsync} release the lock however the work ends. With
 * {@code acquire} and {@code tryAcquire} that is your task, and the client renews a lock whose
 * handle you drop for as long as it runs. {@link Reply#await(Duration)} either returns the lock or
 * leaves the queue. Cancelling or completing the reply, as {@code orTimeout} does, also leaves the
 * queue. A timeout of {@code get(timeout, unit)}, of a derived stage, of a coroutine or of a
 * reactive subscription can drop the handle: cancel the reply itself, and release the lock if
 * {@code cancel} returns false.
 *
 * <p>The timeout of {@code tryAcquire} limits the wait for other owners, not the requests, so
 * {@code Duration.ZERO} means "only if it is free". With less than 100 ms, the client first tries
 * without joining the queue, which costs a third write if it then waits. During an outage, the
 * reply fails when its requests time out. An empty result always means that another owner was in
 * the way.
 *
 * <h2>Keys and leases</h2>
 *
 * <p>Locks use the key layout of etcd's lock recipe, so etcd's clients can share them. The keys of
 * the lock {@code orders} are called {@code orders/} and a lease ID. It is independent of the lock
 * {@code orders/7} and of ordinary keys such as {@code orders/1}, but it has to read them, and
 * other clients of etcd wait for all of them. So give locks a prefix of their own. A name whose
 * keys would lie inside a {@linkplain Kv#map(String, ValueCodec) map} of this client is refused
 * with an {@link IllegalArgumentException}.
 *
 * <p>A lock takes one write to acquire and one to release; a waiter learns of its turn from a
 * watch. A holder that keeps the lock for more than half a second also reads and watches its own
 * key. To save grants, the client keeps leases between locks. Except for {@linkplain #reentrant
 * reentrant} ones, each lock has a lease to itself while it is held.
 *
 * <p>Each acquisition waits its turn, also under the same lease, and also behind a key that an
 * earlier process left under that lease. etcd's own clients differ: if a lock is held under their
 * lease, they consider it theirs.
 */
public final class Locks {

  private final QueueWatches queues;
  private final SessionPool sessions;
  private final ThreadLocks threads = new ThreadLocks();

  Locks(QueueWatches queues, SessionPool sessions) {
    this.queues = queues;
    this.sessions = sessions;
  }

  /**
   * Waits for a lock, runs a function on this thread, and releases the lock however the function
   * ends. An interrupt ends the wait. Not reentrant. If the lock is lost, the function goes on, and
   * this method throws afterwards. So protect its writes with {@link HeldLock#held()}.
   *
   * @param ttl how long the lock stays held after its owner died
   * @throws LeaseLostException if the lease ended during the wait, or if the lock was lost before
   *     the function returned; another owner may then have run at the same time
   * @throws BalsaException of another kind if the lock could not be acquired; the function has not
   *     run then
   * @throws IllegalStateException if this thread holds the lock, and would wait for itself
   */
  public <T extends @Nullable Object> T withLock(
      String name, Duration ttl, Function<? super HeldLock, ? extends T> work) {
    return lock(name).withLock(ttl, work);
  }

  /**
   * Starts asynchronous work when a lock is acquired, and releases the lock when the work's stage
   * completes in any way, or the function throws. The reply then has the work's outcome, or fails
   * with {@link LeaseLostException} if the lock was lost before the work succeeded. Use this in
   * coroutines and reactive code.
   *
   * <p>Cancelling or completing the reply, as a timeout does, ends the wait for the lock. It does
   * not cancel work that has begun, which keeps the lock until its stage completes.
   *
   * <p>The work must not need a pool whose threads can all be waiting for this lock in {@link
   * #withLock}: it could never end, and the lock would stay held. That includes the common pool,
   * which has only 256 spare threads. Let such tasks use this method, too.
   *
   * @param ttl how long the lock stays held after its owner died
   * @param work runs like a callback of a {@link Reply}
   */
  public <T extends @Nullable Object> Reply<T> withLockAsync(
      String name, Duration ttl, Function<? super HeldLock, ? extends CompletionStage<T>> work) {
    return lock(name).withLockAsync(ttl, work);
  }

  /**
   * Acquires a lock, waiting for it if necessary. The client provides the lease, and keeps it for
   * its next lock.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<HeldLock> acquire(String name, Duration ttl) {
    return lock(name).acquire(ttl);
  }

  /**
   * Acquires a lock under an existing lease, waiting for it if necessary. The lock is lost when the
   * lease ends. Locks are not reentrant: a second acquisition under the same lease waits like any
   * other.
   */
  public Reply<HeldLock> acquire(String name, Lease lease) {
    return lock(name).acquire(lease);
  }

  /**
   * Acquires a lock if it is free and no other client is waiting for it; otherwise the result is
   * empty.
   */
  public Reply<Optional<HeldLock>> tryAcquire(String name, Lease lease) {
    return lock(name).tryAcquire(lease, new WaitLimit(queues.engine.nanoTime(), 0));
  }

  /**
   * Acquires a lock, waiting at most for {@code timeout} for other owners. If that is not enough,
   * the result is empty and the client leaves the queue. A free lock is acquired even if the
   * requests for that take longer. So during an outage the reply fails when its requests time out,
   * which can take several times the client's request timeout. Use {@link Reply#await(Duration)} to
   * limit the whole wait.
   *
   * @param ttl how long the lock stays held after its owner died
   */
  public Reply<Optional<HeldLock>> tryAcquire(String name, Duration ttl, Duration timeout) {
    return lock(name).tryAcquire(ttl, timeout);
  }

  /**
   * Acquires a lock, waiting at most for {@code timeout} for other owners. If that is not enough,
   * the result is empty and the client leaves the queue. A free lock is acquired even if the
   * requests for that take longer. So during an outage the reply fails when its requests time out,
   * which can take several times the client's request timeout. Use {@link Reply#await(Duration)} to
   * limit the whole wait.
   */
  public Reply<Optional<HeldLock>> tryAcquire(String name, Lease lease, Duration timeout) {
    return lock(name).tryAcquire(lease, timeout);
  }

  /**
   * Returns the lock with this name as a reentrant {@link java.util.concurrent.locks.Lock} that
   * belongs to a thread. It excludes the holders of {@link #lock} with the same name. All of a
   * client's reentrant locks with the same time to live share a lease, so revoking it ends all that
   * were taken under it.
   *
   * @param ttl how long the lock stays held after its owner's process died
   */
  public FencedLock reentrant(String name, Duration ttl) {
    return new FencedLock(name, ttl, lock(name), threads.reentrant(), queues.engine.environment());
  }

  /** Returns a mutex: a lock with one holder at a time. */
  public NamedLock lock(String name) {
    return named(name, QueuePolicy.exclusive(), Bytes.EMPTY);
  }

  /**
   * Returns a semaphore: a lock with up to {@code permits} holders at a time. All clients must use
   * the same number.
   */
  public NamedLock semaphore(String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("invalid number of permits: " + permits);
    }
    return named(name, QueuePolicy.firstOf(permits), Bytes.EMPTY);
  }

  /**
   * Returns the read side of a read-write lock, which several clients can hold at the same time.
   * Readers and {@link #write writers} are served in the order in which they arrived.
   */
  public NamedLock read(String name) {
    return named(name, QueuePolicy.sharing(), QueuePolicy.SHARING);
  }

  /**
   * Returns the write side of a read-write lock, which excludes other writers and {@link #read
   * readers}. It is the same as {@link #lock}.
   */
  public NamedLock write(String name) {
    return lock(name);
  }

  /** Returns a barrier, at which clients wait until it is lifted. */
  public Barrier barrier(String name) {
    return new Barrier(queues, named(name, QueuePolicy.free(), Bytes.EMPTY), name);
  }

  private NamedLock named(String name, QueuePolicy policy, Bytes value) {
    NamedLock lock = new NamedLock(queues, sessions, threads, name, policy, value);
    queues.kv.claims.addRecipe("lock", name, name + "/");
    return lock;
  }
}
