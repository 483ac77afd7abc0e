package dev.balsa.server.api.transport;

import dev.balsa.server.platform.tls.TlsServer;
import java.net.SocketAddress;
import java.util.function.Predicate;

/**
 * The settings shared by all connections of one port.
 *
 * @param grpc whether gRPC is served
 * @param plain whether a connection to a local address is served without TLS
 * @param tls null if connections with TLS are not served
 * @param http serves HTTP requests; null to refuse them
 * @param connections counts the open connections, including those of other ports
 * @param fastMethods the methods that the {@link GrpcFastPath} serves; null for none
 * @param spares for large responses; null if gRPC is not served
 */
record PortRules(
    boolean grpc,
    Predicate<SocketAddress> plain,
    TlsServer tls,
    Http1Settings http,
    Connections connections,
    FastMethodRegistry fastMethods,
    SpareBuffers spares) {

  /** Whether this machine's programs get probes and metrics at a port that needs the secret. */
  boolean servesPlainProbes(SocketAddress local) {
    return http != null && tls != null && tls.config().isOfSecret() && Listener.isLoopback(local);
  }
}
