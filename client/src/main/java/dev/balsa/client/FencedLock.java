package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * A distributed, reentrant {@link Lock} with a fencing token. It belongs to the thread that locked
 * it, and is granted in the order of arrival. Instances with the same name from one client are the
 * same lock. Thread-safe.
 *
 * <pre>{@code
 * FencedLock lock = client.locks().reentrant("printer", Duration.ofSeconds(10));
 * lock.lock();
 * try {
 *   print(document, lock.fence());                  // the printer rejects smaller ones
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>Unlike a local lock, it is lost if its lease ends, for example during a long pause of the
 * process, or if its key is deleted other than under {@link #held}. Locking it again then throws
 * {@link LeaseLostException}, and so does the last {@link #unlock}, after which the thread can
 * acquire it anew. Protect your writes with {@link #held} or {@link #fence}.
 *
 * <p>The methods that acquire the lock throw a {@link BalsaException} if the cluster does not
 * respond within the client's request timeout, or if the lease is lost and no time is left to wait
 * again. So {@code tryLock} returns false only if another owner was in the way.
 */
public final class FencedLock implements Lock {

  private static final long FOREVER = Long.MAX_VALUE;
  private static final Consumer<SessionAcquisition<?>> ABANDON = SessionAcquisition::abandon;

  /** An acquisition, and how often its thread has locked it; used only by that thread. */
  static final class Hold {
    private final HeldLock lock;
    private int count = 1;

    private Hold(HeldLock lock) {
      this.lock = lock;
    }

    boolean isHeld() {
      return lock.isHeld();
    }
  }

  private final String name;
  private final Duration ttl;
  private final NamedLock queue;
  private final ClientEnvironment environment;
  private final Map<Map.Entry<String, Thread>, Hold> holds;
  private final Consumer<Throwable> releaseAgain = this::releaseAgain;

  /**
   * @param holds by lock name and thread; shared by all locks of the client; synchronized, which
   *     also makes the writes of one owner visible to the next
   */
  FencedLock(
      String name,
      Duration ttl,
      NamedLock queue,
      Map<Map.Entry<String, Thread>, Hold> holds,
      ClientEnvironment environment) {
    this.name = name;
    this.ttl = ttl;
    this.queue = queue;
    this.holds = holds;
    this.environment = environment;
  }

  @Override
  public void lock() {
    boolean ignored = acquireUninterruptibly(FOREVER);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    boolean ignored = acquire(FOREVER, true);
  }

  /** Acquires the lock if it is free and no other thread or client is waiting for it. */
  @Override
  public boolean tryLock() {
    return acquireUninterruptibly(0);
  }

  /**
   * Acquires the lock, waiting at most this long for other owners. A free lock is acquired even if
   * the requests for that take longer.
   */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return acquire(Math.max(0, unit.toNanos(time)), true);
  }

  private boolean acquireUninterruptibly(long nanos) {
    try {
      return acquire(nanos, false);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private boolean acquire(long nanos, boolean interruptible) throws InterruptedException {
    if (interruptible && Thread.interrupted()) {
      throw new InterruptedException();
    }
    Hold hold = holds.get(owner());
    if (hold != null) {
      if (!hold.lock.isHeld()) {
        throw hold.lock.loss();
      }
      hold.count = Math.incrementExact(hold.count);
      return true;
    }
    if (nanos == FOREVER) {
      queue.refuseDeadlock();
    }
    WaitLimit limit = new WaitLimit(environment.nanoTime(), nanos);
    while (true) {
      try {
        return acquireOnce(limit, interruptible);
      } catch (LeaseLostException lostItsPlace) {
        if (limit.leftNanos(environment.nanoTime()) <= 0) {
          throw lostItsPlace;
        }
      }
    }
  }

  /** Returns false if other owners kept the lock for too long. */
  private boolean acquireOnce(WaitLimit limit, boolean interruptible) throws InterruptedException {
    SessionAcquisition<HeldLock> attempt = queue.acquireInSharedSession(ttl, limit);
    try {
      if (interruptible) {
        awaitInterruptibly(attempt.acquired());
      } else {
        attempt.acquired().awaitUninterruptibly();
      }
      HeldLock lock = attempt.acquired().await();
      if (lock == null) {
        attempt.left().awaitUninterruptibly(); // so that the next attempt does not find its key
      } else {
        holds.put(owner(), new Hold(lock));
      }
      return lock != null;
    } catch (InterruptedException | RejectedExecutionException | Error e) {
      Recovery.run(ABANDON, attempt);
      throw e;
    }
  }

  private static void awaitInterruptibly(Reply<?> reply) throws InterruptedException {
    try {
      reply.get();
    } catch (ExecutionException e) {
      // The caller looks at the reply.
    }
  }

  /**
   * Releases the lock once it was unlocked as often as locked. If the cluster does not respond, the
   * client keeps trying until the lock is released or its lease has expired.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   * @throws LeaseLostException from the last unlock, if the lock was lost while it was held
   */
  @Override
  public void unlock() {
    Hold hold;
    try {
      hold = countDown();
    } catch (Error e) { // the caller is unlikely to try again
      Recovery.run(releaseAgain, e);
      throw e;
    }
    if (hold.count == 0) {
      Reply<Void> released =
          hold.lock.unlockAfter(null); // even if lost: the server may not know yet
      if (hold.lock.wasLost()) {
        throw hold.lock.loss();
      }
      var unused =
          released.exceptionally(
              failure -> {
                System.getLogger(FencedLock.class.getName())
                    .log(System.Logger.Level.DEBUG, "failed to release lock; will retry", failure);
                return null;
              });
      try {
        released.awaitUninterruptibly();
      } catch (RejectedExecutionException poolAtLimit) { // it would look like a failed lock()
        System.getLogger(FencedLock.class.getName())
            .log(System.Logger.Level.DEBUG, "the release goes on without its caller", poolAtLimit);
      }
      if (hold.lock.wasLost()) { // the release has found its key gone
        throw hold.lock.loss();
      }
    }
  }

  /** Changes nothing if it throws. */
  private Hold countDown() {
    Hold hold = hold();
    if (hold.count == 1) {
      RetriedFunction.refuseWrite();
      holds.remove(owner());
    }
    hold.count--;
    return hold;
  }

  private void releaseAgain(Throwable thrown) {
    Hold hold = countDown();
    if (hold.count == 0) {
      var unused = hold.lock.unlockAfter(null);
    }
  }

  /**
   * Returns the fencing token: a number that is greater for every later owner of the lock, and the
   * same while the thread holds it. See {@link HeldLock#fence}.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  public long fence() {
    return hold().lock.fence();
  }

  /**
   * Returns a condition for transactions that is true while this thread holds the lock.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  public Compare held() {
    return hold().lock.held();
  }

  /**
   * Completes when this thread loses the lock because its lease ended or its key was deleted;
   * cancelled when it unlocks.
   *
   * @throws IllegalMonitorStateException if this thread has not locked it
   */
  public Reply<LeaseLostException> lost() {
    return hold().lock.lost();
  }

  /** Returns whether this thread has locked it and, as far as the client knows, not lost it. */
  public boolean isHeldByCurrentThread() {
    Hold hold = holds.get(owner());
    return hold != null && hold.lock.isHeld();
  }

  /**
   * Not supported.
   *
   * @throws UnsupportedOperationException always
   */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions; use a watch");
  }

  /** Not a record, whose generated methods would cost the first lock tens of milliseconds. */
  private Map.Entry<String, Thread> owner() {
    return Map.entry(name, Thread.currentThread());
  }

  private Hold hold() {
    Hold hold = holds.get(owner());
    if (hold == null) {
      throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
    }
    return hold;
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + "]";
  }
}
