package dev.balsa.client.env;

/** The request timeout of a client, for the waits of its recipes. */
public record RequestTimeout(long nanos) {

  /** Returns that of a client. */
  public static RequestTimeout of(EnvironmentHolder client) {
    return (RequestTimeout) client.shared.get(RequestTimeout.class);
  }
}
