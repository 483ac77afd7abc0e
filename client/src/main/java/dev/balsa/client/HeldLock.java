package dev.balsa.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An acquired lock. Thread-safe.
 *
 * <pre>{@code
 * try (HeldLock lock = client.locks().acquire("jobs/nightly", Duration.ofSeconds(10)).await()) {
 *   client.kv().commit(Txn.when(lock.held()).then(Put.of("jobs/state", "running"))).await();
 * }
 * }</pre>
 */
public final class HeldLock implements AutoCloseable {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final QueueTicket ticket;
  private final boolean ownsLease;

  HeldLock(QueueTicket ticket, boolean ownsLease) {
    this.ticket = ticket;
    this.ownsLease = ownsLease;
  }

  /** Returns the key that represents this owner in the lock's queue. */
  public Bytes key() {
    return ticket.key();
  }

  /**
   * Returns the fencing token: a number that is greater for every later owner of the lock, unless
   * the cluster is restored from a backup without {@code --bump-revision}.
   */
  public long fence() {
    return ticket.createRevision();
  }

  /**
   * Returns a condition that is true while this owner holds the lock. Use it in transactions that
   * change what the lock protects.
   */
  public Compare held() {
    return ticket.heldCondition();
  }

  /** Returns the lease that the lock depends on. */
  public Lease lease() {
    return ticket.lease();
  }

  /** Completes when the lock is lost because its lease ended. */
  public Reply<LeaseLostException> lost() {
    return ticket.lease().lost();
  }

  /**
   * Releases the lock, and revokes the lease if it was granted for the lock. If the reply fails
   * because no server answers, the client keeps trying until the lease is over.
   */
  public Reply<@Nullable Void> unlock() {
    return ownsLease ? ticket.lease().revoke() : ticket.leave();
  }

  /**
   * Releases the lock and waits up to a second for that. If the servers do not answer, the client
   * keeps trying; otherwise the lock ends with its lease.
   */
  @Override
  public void close() {
    try {
      unlock().await(CLOSE_TIMEOUT);
    } catch (BalsaException e) {
      System.getLogger(HeldLock.class.getName())
          .log(
              System.Logger.Level.DEBUG,
              "failed to release lock; it is released when its lease expires",
              e);
    }
  }
}
