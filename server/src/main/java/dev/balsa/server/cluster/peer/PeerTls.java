package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.tls.TlsClient;
import dev.balsa.server.platform.tls.TlsServer;
import java.io.IOException;
import java.util.Optional;

/**
 * The TLS configuration between members.
 *
 * @param server for incoming connections; null if the member does not serve TLS
 * @param client for calls to https addresses; null for the JVM's default trust store
 * @param serverName the name that other members' certificates must contain; empty for their host
 *     name
 * @param secret for URLs without TLS of their own; empty without a join secret
 */
public record PeerTls(
    TlsServer server, TlsClient client, String serverName, Optional<PeerEncryption> secret) {

  /** No TLS. */
  public static final PeerTls NONE = new PeerTls(null, null, "", Optional.empty());

  TlsClient clientOrPlain() throws IOException {
    return client == null ? TlsClient.plain() : client;
  }
}
