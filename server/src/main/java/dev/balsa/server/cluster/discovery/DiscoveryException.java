package dev.balsa.server.cluster.discovery;

import java.io.IOException;

/** Thrown if discovery of the initial members fails; the message is etcd's if etcd has one. */
public final class DiscoveryException extends IOException {

  private static final long serialVersionUID = 1L;

  DiscoveryException(String message) {
    super(message);
  }

  DiscoveryException(String message, Throwable cause) {
    super(message, cause);
  }
}
