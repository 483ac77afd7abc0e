package dev.balsa.server.member.leases;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;

/** Receives the answer about one lease. Exactly one method is called, once; neither may block. */
public interface LeaseReply {

  /**
   * The state of the lease.
   *
   * @param revision the store's revision for the response header, taken before the lease was
   *     changed
   * @param ttlSeconds seconds left (for a renewal: seconds granted); if there is no such lease, 0
   *     for a renewal and -1 for a query
   * @param grantedTtlSeconds seconds granted when the lease was made; 0 if there is no such lease
   * @param keys the attached keys in order, empty unless requested
   */
  void lease(long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys);

  /** The request failed. */
  void failed(EtcdError error);
}
