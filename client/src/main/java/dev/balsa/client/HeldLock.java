package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An acquired lock. Thread-safe.
 *
 * <pre>{@code
 * try (HeldLock lock = client.locks().acquire("jobs/nightly", Duration.ofSeconds(10)).await()) {
 *   client.kv().commit(Txn.when(lock.held()).then(Put.of("jobs/state", "running"))).await();
 * }                                       // throws LeaseLostException if the lock was lost
 * }</pre>
 */
public final class HeldLock implements AutoCloseable {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final QueueTicket ticket;

  /** Null if the lease is the caller's. */
  private final SessionUse session;

  private final Consumer<Throwable> releaseAgain = this::releaseAgain;
  private final Supplier<LeaseLostException> knownLoss = this::knownLoss;
  private volatile boolean unlocked;
  private volatile boolean lostBeforeUnlock;
  private volatile boolean closed;

  /** A request that has to end before the release; null for none. */
  private volatile Reply<?> lastStep;

  HeldLock(QueueTicket ticket, SessionUse session) {
    this.ticket = ticket;
    this.session = session;
  }

  /** Returns a lock under the caller's lease, which may end by closing that. */
  static HeldLock underOwnLease(QueueTicket ticket) {
    HeldLock lock = new HeldLock(ticket, null);
    lock.mayEndWithLease();
    return lock;
  }

  private void mayEndWithLease() {
    LeaseQueueKeys keys = ticket.lease().queueKeys();
    keys.addLock(knownLoss);
    Recovery.whenDone(
        ticket.lost(),
        (_, givenUp) -> {
          if (givenUp != null) {
            keys.removeLock(knownLoss);
          }
        },
        _ -> {});
  }

  private LeaseLostException knownLoss() {
    return !unlocked && ticket.isLost() && !ticket.wasDeletedByOwner() ? loss() : null;
  }

  String name() {
    return ticket.name();
  }

  boolean isUnlocked() {
    return unlocked;
  }

  /** Returns the request that {@link #unlockAfter} has sent; null for none. */
  Reply<?> lastStep() {
    return lastStep;
  }

  /** Returns the key that represents this owner in the lock's queue. */
  public Bytes key() {
    return ticket.key();
  }

  /**
   * Returns the fencing token: a number that is greater for every later owner of the lock, unless
   * the cluster loses its data or is restored from a backup with {@code --bump-revision 0}.
   */
  public long fence() {
    return ticket.createRevision();
  }

  /**
   * Returns a condition that is true while this owner holds the lock. Use it in transactions that
   * change what the lock protects. If such a transaction deletes the lock's key, as with the prefix
   * of an order that has its lock inside, that releases the lock and is no loss. Without this
   * condition it counts as one, because the lock may have been lost before.
   */
  public Compare held() {
    return ticket.heldCondition().of(ticket::deleting);
  }

  /**
   * Returns the lease that the lock depends on. If the lock was acquired with a time to live, no
   * other lock uses this lease, and it is revoked when the lock is released; the client's next lock
   * then has to grant a new one.
   */
  public Lease lease() {
    if (session == null) {
      return ticket.lease();
    } else if (!unlocked && !session.isDisclosed()) {
      mayEndWithLease();
    }
    return session.disclose();
  }

  /**
   * Returns whether this owner holds the lock, as far as the client knows. The answer comes from
   * the clock, so it is false after a long pause of the process even before {@link #lost}
   * completes.
   */
  public boolean isHeld() {
    return ticket.isHeld();
  }

  /**
   * Completes when the lock is lost because its lease ended or its key was deleted; cancelled when
   * the owner releases it, or ends or detaches the lease.
   */
  public Reply<LeaseLostException> lost() {
    return ticket.lost();
  }

  /**
   * Releases the lock. The reply fails with {@link LeaseLostException} if it was lost before, so
   * that another owner may have run at the same time. If it fails because no server answers, the
   * client keeps trying until the lease is over.
   */
  public Reply<@Nullable Void> unlock() {
    return ticket.failingIfLost(unlockAndCheck(), () -> wasLost() ? loss() : null);
  }

  /**
   * Releases the lock, and lets {@link #wasLost} tell of a loss that only the cluster knew of.
   * Deleting the key shows that; revoking a lease that the owner has seen does not.
   */
  Reply<Void> unlockAndCheck() {
    return unlockAfter(session != null && session.isDisclosed() ? ticket::readKey : null);
  }

  /** Whether the lock was lost before its owner began to release it. */
  boolean wasLost() {
    return (lostBeforeUnlock || ticket.wasGone()) && !ticket.wasDeletedByOwner();
  }

  /** Notes a loss in the exception of the work, unless that tells of one already. */
  void addLossTo(Throwable failure) {
    if (wasLost() && !(failure instanceof LeaseLostException)) {
      failure.addSuppressed(loss());
    }
  }

  /** Returns the exception for an owner whose lock was lost. */
  LeaseLostException loss() {
    Reply<LeaseLostException> lost = ticket.lost();
    return new LeaseLostException(
        "the lock "
            + ticket.name()
            + " was lost, because its lease has ended or its key was deleted; to delete it yourself, use a transaction with the condition held()",
        lost.isCompletedExceptionally() ? null : lost.getNow(null));
  }

  /**
   * Releases the lock, whether or not it was lost.
   *
   * @param step sends a request that has to end first, unless the release has begun; null for none
   */
  Reply<Void> unlockAfter(Supplier<Reply<?>> step) {
    RetriedFunction.refuseWrite();
    try {
      if (!unlocked) {
        unlocked = true;
        lostBeforeUnlock = ticket.isLost();
        ticket.lease().queueKeys().removeLock(knownLoss);
        lastStep = step == null || !ticket.isHeld() ? null : step.get();
      }
      Reply<?> pending = lastStep;
      return pending == null || pending.isDone() ? release() : releaseAfter(pending);
    } catch (Throwable thrown) { // the caller is unlikely to try again
      Recovery.run(releaseAgain, thrown);
      throw thrown;
    }
  }

  private void releaseAgain(Throwable thrown) {
    var unused = release();
  }

  private Reply<Void> releaseAfter(Reply<?> step) {
    Reply<Void> released = ticket.pendingWrite();
    Consumer<Throwable> aborted =
        thrown -> {
          releaseAgain(thrown);
          released.completeExceptionally(Failures.toException(thrown));
        };
    Recovery.whenDone(
        step,
        (result, failure) -> {
          Reply<Void> releasing = release();
          Recovery.whenDone(releasing, released::settle, aborted);
        },
        aborted);
    return released;
  }

  private Reply<Void> release() {
    return session == null ? ticket.leave() : session.end(ticket);
  }

  /**
   * Releases the lock and waits up to a second for that. If the servers do not answer, the client
   * keeps trying; otherwise the lock ends with its lease.
   *
   * @throws LeaseLostException from the first call, if the lock was lost before, so that another
   *     owner may have run at the same time
   */
  @Override
  public void close() {
    closeQuietly();
    boolean first = !closed;
    closed = true;
    if (first && wasLost()) {
      throw loss();
    }
  }

  /** Like {@link #close}, but leaves it to the caller to ask {@link #wasLost}. */
  void closeQuietly() {
    awaitBriefly(unlockAndCheck());
  }

  /** Also on an interrupted thread, because the answer may show a loss. */
  private static void awaitBriefly(Reply<Void> release) {
    boolean interrupted = Thread.interrupted();
    try {
      release.await(CLOSE_TIMEOUT);
    } catch (BalsaException e) {
      System.getLogger(HeldLock.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "failed to release lock; it is released when its lease expires",
              e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
