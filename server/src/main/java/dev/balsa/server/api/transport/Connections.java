package dev.balsa.server.api.transport;

import dev.balsa.server.platform.env.ConnectionLimit;
import dev.balsa.server.platform.tls.RejectedConnections;

/** Admits the connections of a client port, and logs those that it rejects. Thread-safe. */
final class Connections {

  private final RejectedConnections rejected = new RejectedConnections("client");
  private final ConnectionLimit limit = ConnectionLimit.forClients();

  /**
   * Counts a new connection; false if it has to be closed at once. {@link #release} must follow in
   * both cases.
   */
  boolean admit() {
    return limit.admit();
  }

  /** The log of connections that use a protocol which their port does not serve. */
  RejectedConnections rejected() {
    return rejected;
  }

  void release() {
    limit.release();
  }
}
