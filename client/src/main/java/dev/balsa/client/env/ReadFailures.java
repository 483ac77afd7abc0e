package dev.balsa.client.env;

/** Lets the recipes judge a failed read as their client does. */
public interface ReadFailures {

  /** Returns the judgement of a client, which registers it when it is created. */
  static ReadFailures of(EnvironmentHolder client) {
    return (ReadFailures) client.shared.get(ReadFailures.class);
  }

  /** Whether a read that has failed for this reason may succeed later. */
  boolean isTemporary(Throwable failure);

  /** Makes this the judgement of a client. */
  default void applyTo(EnvironmentHolder client) {
    client.shared.put(ReadFailures.class, this);
  }
}
