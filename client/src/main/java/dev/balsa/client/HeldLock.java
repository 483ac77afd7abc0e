package dev.balsa.client;

import java.time.Duration;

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

  private static final Duration CLOSING_MAX = Duration.ofSeconds(1);

  private final QueueTicket place;
  private final boolean ownsLease;

  HeldLock(QueueTicket place, boolean ownsLease) {
    this.place = place;
    this.ownsLease = ownsLease;
  }

  /** Returns the key that represents this owner in the lock's queue. */
  public Bytes key() {
    return place.key();
  }

  /**
   * Returns the fencing token: a number that is greater for every later owner of the lock, unless
   * the cluster is restored from a backup without {@code --bump-revision}.
   */
  public long fence() {
    return place.createRevision();
  }

  /**
   * Returns a condition that is true while this owner holds the lock. Use it in transactions that
   * change what the lock protects.
   */
  public Compare held() {
    return place.heldCondition();
  }

  /** Returns the lease that the lock depends on. */
  public Lease lease() {
    return place.lease();
  }

  /** Completes when the lock is lost because its lease ended. */
  public Reply<LeaseLostException> lost() {
    return place.lease().lost();
  }

  /**
   * Releases the lock, and revokes the lease if it was granted for the lock. If the reply fails
   * because no server answers, the client keeps trying until the lease is over.
   */
  public Reply<Void> unlock() {
    return ownsLease ? place.lease().revoke() : place.leave();
  }

  /**
   * Releases the lock and waits up to a second for that. If the servers do not answer, the client
   * keeps trying; otherwise the lock ends with its lease.
   */
  @Override
  public void close() {
    try {
      unlock().await(CLOSING_MAX);
    } catch (BalsaException e) {
      System.getLogger(HeldLock.class.getName())
          .log(System.Logger.Level.DEBUG, "a lock is left to end with its lease", e);
    }
  }
}
