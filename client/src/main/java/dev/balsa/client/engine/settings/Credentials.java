package dev.balsa.client.engine.settings;

import dev.balsa.client.tls.OddServers;
import io.grpc.ChannelCredentials;
import java.util.Optional;

/** The source of a client's TLS credentials, which it reads again for each connection. */
@FunctionalInterface
public interface Credentials {

  /**
   * Returns the credentials for a new connection.
   *
   * @param oddServers empty for the transport of another library
   */
  ChannelCredentials read(Optional<OddServers> oddServers);

  /** Whether TCP connections use TLS whatever the scheme of their endpoint. */
  default boolean isMandatory() {
    return false;
  }
}
