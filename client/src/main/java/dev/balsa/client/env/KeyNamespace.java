package dev.balsa.client.env;

import com.google.protobuf.ByteString;

/** The namespace of a client, which the client registers with {@link ClientEnvironment#shared}. */
public record KeyNamespace(ByteString prefix) {

  /** Returns the namespace of a client. */
  public static KeyNamespace of(EnvironmentHolder client) {
    return ClientEnvironment.shared(client, KeyNamespace.class, () -> null);
  }
}
