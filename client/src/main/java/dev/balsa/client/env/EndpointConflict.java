package dev.balsa.client.env;

/** Tells a command whether a request has failed because of two clusters, or in an outage. */
@FunctionalInterface
public interface EndpointConflict {

  /** Whether different clusters answer the client's endpoints. */
  boolean exists();

  /** Returns that of a client. */
  static EndpointConflict of(EnvironmentHolder client) {
    return (EndpointConflict) client.shared.get(EndpointConflict.class);
  }
}
