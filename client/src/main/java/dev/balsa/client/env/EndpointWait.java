package dev.balsa.client.env;

import java.time.Duration;

/**
 * Lets a command hear from all its endpoints before its first request, so that it knows whether
 * they lead to one cluster. Other clients wait for no endpoint that is still connecting.
 */
@FunctionalInterface
public interface EndpointWait {

  /** Sets for how long the first request waits for the others, once one endpoint has answered. */
  void set(Duration limit);

  /** Returns the setting of a client that has sent no request yet. */
  static EndpointWait of(EnvironmentHolder client) {
    return (EndpointWait) client.shared.get(EndpointWait.class);
  }
}
