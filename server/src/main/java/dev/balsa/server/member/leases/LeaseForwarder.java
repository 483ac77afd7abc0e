package dev.balsa.server.member.leases;

/** Forwards lease requests to the leader, which alone knows when leases expire. */
public interface LeaseForwarder {

  /** Whether there is a connection to that member. Any thread. */
  boolean isConnected(long memberId);

  /** Renews a lease on the leader. */
  void keepAlive(long leaderId, long leaseId, LeaseReply reply);

  /** Gets the remaining time of a lease from the leader. */
  void timeToLive(long leaderId, long leaseId, boolean withKeys, LeaseReply reply);
}
