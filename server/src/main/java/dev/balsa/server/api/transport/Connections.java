package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.FairSemaphore;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.platform.env.ConnectionLimit;
import dev.balsa.server.platform.tls.RejectedConnections;

/**
 * Admits the connections of a member's client ports, shares memory among them, and logs those that
 * it rejects. Thread-safe.
 */
final class Connections {
  /** What an idle connection takes. */
  private static final int CONNECTION_BYTES = 10 << 10;

  private final RejectedConnections rejected = new RejectedConnections("client");
  private final ConnectionLimit limit;
  private final CallAuthorizer authorizer;
  private final MemoryAccount memory;
  private final FairSemaphore userTurns;
  private final FairSemaphore anonymousTurns;

  /**
   * @param authorizer null if the port takes no credentials
   */
  Connections(CallAuthorizer authorizer, MemoryAccount memory) {
    this.authorizer = authorizer;
    this.memory = memory;
    limit = ConnectionLimit.forClients(memory.plan().maxConnections());
    userTurns = new FairSemaphore(memory.plan().arrivingBytes());
    anonymousTurns = new FairSemaphore(userTurns.capacity() / 2);
  }

  CallAuthorizer authorizer() {
    return authorizer;
  }

  MemoryAccount memory() {
    return memory;
  }

  /** The bytes of the {@link LargeRequests} that have their turn. */
  FairSemaphore turns(boolean anonymous) {
    return anonymous ? anonymousTurns : userTurns;
  }

  /**
   * Counts a new connection; false if it has to be closed at once. {@link #release} must follow in
   * both cases.
   */
  boolean admit() {
    memory.addOverhead(CONNECTION_BYTES);
    return limit.admit();
  }

  /** The log of connections that use a protocol which their port does not serve. */
  RejectedConnections rejected() {
    return rejected;
  }

  void release() {
    memory.addOverhead(-CONNECTION_BYTES);
    limit.release();
  }
}
