package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.TlsLibrary;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;

/** TLS for connections that are accepted. Thread-safe. */
public final class TlsServer {

  /** Timeout of a handshake, as in etcd. */
  static final long HANDSHAKE_MILLIS = 10_000;

  private final TlsConfig config;
  private final ReloadingValue<ServerContexts> contexts;
  private final ClientLibraries libraries = new ClientLibraries();
  private final RejectedConnections rejected;

  private TlsServer(TlsConfig config, ReloadingValue<ServerContexts> contexts) {
    this.config = config;
    this.contexts = contexts;
    this.rejected = new RejectedConnections(config.endpoint());
  }

  /**
   * Reads the files for the first time.
   *
   * @throws IOException if they cannot be read or do not match; with a one-line message for the
   *     operator
   */
  public static TlsServer open(TlsConfig config) throws IOException {
    List<Path> files =
        Arrays.asList(
            config.server().certificate(),
            config.server().key(),
            config.authorities(),
            config.revocations());
    return new TlsServer(
        config,
        ReloadingValue.of(
            "the " + config.endpoint() + " port", files, () -> ServerContexts.read(config)));
  }

  /** The settings of the operator. */
  public TlsConfig config() {
    return config;
  }

  /**
   * How long the certificates in use are valid. Blocks: it loads files that have changed.
   *
   * @param outgoing was opened with the same settings; null if the port makes no calls
   */
  public Validity validity(TlsClient outgoing) {
    return contexts.current().validity(outgoing);
  }

  /** The log of rejected connections. */
  RejectedConnections rejected() {
    return rejected;
  }

  /** The TLS library for the next connection from an address; null for the usual one. */
  TlsLibrary libraryFor(SocketAddress from) {
    return libraries.neededBy(from);
  }

  /**
   * Creates the TLS handler of a connection, with the current files.
   *
   * @param tasks runs certificate checks
   * @param http2 whether HTTP/2 is offered, in addition to HTTP/1.1
   */
  SslHandler newHandler(
      ByteBufAllocator allocator, Executor tasks, TlsLibrary library, boolean http2) {
    try {
      SslHandler handler = contexts.current().get(library, http2).newHandler(allocator, tasks);
      handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
      return handler;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Records a successful handshake, to choose the TLS library for later connections.
   *
   * @param caller null if it presented no certificate
   */
  void onHandshake(SocketAddress from, X509Certificate caller) {
    if (caller != null) {
      libraries.onHandshake(from, caller);
    }
  }

  /** Records a failed handshake, for the same purpose. */
  void failed(SocketAddress from, TlsLibrary used, Throwable failure) {
    if (config.requiresClientCertificates()) {
      libraries.failed(from, used, failure);
    }
  }
}
