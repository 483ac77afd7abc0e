package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.TlsLibrary;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.internal.tcnative.SSL;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** TLS for connections that are accepted. Thread-safe. */
public final class TlsServer {

  /** Timeout of a handshake, as in etcd. */
  static final long HANDSHAKE_MILLIS = 10_000;

  private final TlsConfig config;
  private final ReloadingValue<ServerContexts> contexts;
  private final Supplier<List<ReloadingValue<?>>> sources;
  private final BiConsumer<Channel, X509Certificate> accepted;
  private final ClientLibraries libraries = new ClientLibraries();
  private final CallerOrigin origins = CallerOrigin.ofSystem();
  private final RejectedConnections rejected;

  TlsServer(
      TlsConfig config,
      ReloadingValue<ServerContexts> contexts,
      Supplier<List<ReloadingValue<?>>> sources,
      BiConsumer<Channel, X509Certificate> accepted) {
    this.accepted = accepted;
    this.config = config;
    this.sources = sources;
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
    return open(config, false);
  }

  /**
   * As {@link #open(TlsConfig)}.
   *
   * @param serversOnly whether a caller's certificate must also be valid for a server
   */
  public static TlsServer open(TlsConfig config, boolean serversOnly) throws IOException {
    String port = "the " + config.endpoint() + " port";
    TlsConfig.KeyFiles files = config.server();
    ReloadingValue<KeyPairFiles> own =
        ReloadingValue.of(
            "the certificate of " + port,
            Arrays.asList(files.certificate(), files.key()),
            files::read);
    CallerChecks callers = new CallerChecks(config, serversOnly);
    return new TlsServer(
        config,
        ReloadingValue.derived(
            port,
            List.of(own, callers.authorities()),
            () -> ServerContexts.of(config, own.current(), callers)),
        () -> {
          callers.revocations().current();
          return List.of(own, callers.authorities(), callers.revocations());
        },
        (connection, caller) -> {});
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

  /** The values from files. Loads the revocation lists, for which {@link #validity} has no use. */
  List<ReloadingValue<?>> files() {
    return Stream.concat(sources.get().stream(), Stream.of(contexts)).toList();
  }

  /** The log of rejected connections. */
  public RejectedConnections rejected() {
    return rejected;
  }

  CallerOrigin origins() {
    return origins;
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
      if (config.requiresClientCertificates()
          && handler.engine() instanceof ReferenceCountedOpenSslEngine boring) {
        // Netty turns tickets on for each engine that allows TLS 1.3, whatever its context says.
        SSL.setOptions(boring.sslPointer(), SSL.SSL_OP_NO_TICKET);
      }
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
  void onHandshake(Channel connection, X509Certificate caller) {
    if (caller != null) {
      libraries.onHandshake(connection.remoteAddress(), caller);
      accepted.accept(connection, caller);
    }
  }

  /** Records a failed handshake, for the same purpose. */
  void failed(SocketAddress from, TlsLibrary used, Throwable failure) {
    if (config.requiresClientCertificates() && !config.isOfSecret()) {
      libraries.failed(from, used, failure);
    }
  }
}
