package dev.balsa.server.member.leases;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Lease requests that do not go through the log. Thread-safe; no method blocks. */
public interface LeaseApi {

  /**
   * The shortest time to live that a lease may be granted, in seconds; a grant is raised to it
   * before it is proposed.
   */
  long minLeaseTtlSeconds();

  /**
   * Renews a lease; answered with the granted time to live, or 0 seconds if there is no such lease.
   */
  void keepAlive(long leaseId, LeaseReply reply);

  /** Asks for the remaining time of a lease; {@code ttlSeconds} is -1 if there is no such lease. */
  void timeToLive(long leaseId, boolean withKeys, LeaseReply reply);

  /**
   * Resumes the requests that wait for a new leader. The node agent calls it at each tick, and when
   * the state of consensus changes.
   */
  default void observeLeader(long nowNanos) {}

  /**
   * Asks for the ids of all leases, those that expire first in front; answered in the background,
   * because there may be many.
   */
  void leases(LeaseListReply reply);

  /** See {@link dev.balsa.mvcc.LeaseTable#allKeysMatch}; runs on the calling thread. */
  boolean allKeysMatch(long leaseId, Predicate<byte[]> test, long generation);

  /**
   * How many leases will expire in each of the next seconds because their owners have stopped
   * renewing them; null if another member leads, because only the leader knows. Call it in the
   * background.
   */
  default int[] expiringLeases() {
    return null;
  }

  /**
   * Counts the leases whose time is over but which have not been revoked yet. Fails unless this
   * member leads. For tests, because the apply thread looks at every lease.
   */
  default void overdueLeases(LongConsumer count, Consumer<EtcdError> failed) {
    failed.accept(EtcdError.NO_LEADER);
  }
}
