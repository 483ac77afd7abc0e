package dev.balsa.server.api.calls;

import io.grpc.Attributes;

/**
 * Tells a slow client from a stalled one while the socket takes no writes. A send buffer holds
 * megabytes, and takes more only when a third of it is free. Any thread.
 */
@FunctionalInterface
public interface SocketProgress {
  Attributes.Key<SocketProgress> ATTRIBUTE = Attributes.Key.create("dev.balsa.socket-progress");

  /** Whether writes wait for the socket, and it has sent data within this time. */
  boolean isDraining(long withinNanos);

  /** The socket of a connection; one that never drains if that is not known. */
  static SocketProgress of(Attributes connection) {
    SocketProgress socket = connection.get(ATTRIBUTE);
    return socket == null ? withinNanos -> false : socket;
  }
}
