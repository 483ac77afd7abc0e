package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509ExtendedTrustManager;

/** The TLS contexts of a port for one state of its files. Thread-safe. */
final class ServerContexts {

  /** The key of a context. */
  private record Kind(TlsLibrary library, boolean http2) {}

  private static final Log LOG = Log.of(ServerContexts.class);

  private final TlsConfig config;
  private final KeyPairFiles self;
  private final List<X509Certificate> authorities;
  private final OwnKeys keys;
  private final X509ExtendedTrustManager callers;
  private final TlsLibrary defaultLibrary;

  /** Each context is created for the first connection that needs it. */
  private final Map<Kind, SslContext> contextsByKind = new HashMap<>();

  private ServerContexts(TlsConfig config, KeyPairFiles self, X509ExtendedTrustManager callers) {
    this.config = config;
    this.self = self;
    this.keys = new OwnKeys(() -> self);
    this.callers = callers;
    this.authorities =
        config.authorities() == null ? List.of() : List.of(callers.getAcceptedIssuers());
    TlsLibrary first =
        config.requiresClientCertificates()
            ? TlsLibrary.forPeersLike(self.chain(), authorities)
            : TlsLibrary.fastest();
    this.defaultLibrary = recipe(true).usable(first);
  }

  /**
   * Creates the usual context, and warns of a certificate that clients will reject.
   *
   * @param callers checks the certificates of clients
   */
  static ServerContexts of(TlsConfig config, KeyPairFiles self, X509ExtendedTrustManager callers)
      throws IOException {
    ServerContexts contexts = new ServerContexts(config, self, callers);
    contexts.get(null, true); // reports unusable files before the first connection
    if (!config.isOfSecret()) {
      contexts.warnIfNotValid();
      contexts.warnIfUnreadable();
    }
    return contexts;
  }

  /** See {@link TlsServer#validity}. */
  Validity validity(TlsClient outgoing) {
    Validity own =
        Validity.of(config.server().certificate(), self.chain(), config.authorities(), authorities);
    return outgoing == null
        ? own
        : own.orEarlier(
            Validity.of(
                config.outgoing().certificate(),
                outgoing.chain(),
                config.authorities(),
                authorities));
  }

  /** Clients reject such a certificate, and most of them tell their user only of a timeout. */
  private void warnIfNotValid() {
    X509Certificate own = self.chain().get(0);
    try {
      own.checkValidity();
    } catch (CertificateException e) {
      LOG.warn(
          "certificate is expired or not yet valid; clients and peers will reject it",
          "endpoint",
          config.endpoint(),
          "file",
          config.server().certificate(),
          "valid-from",
          own.getNotBefore().toInstant(),
          "valid-until",
          own.getNotAfter().toInstant());
    }
  }

  /** Go clients accept such a certificate, so it does not stop the server. */
  private void warnIfUnreadable() {
    if (TlsLibrary.accepting(self.chain()).isEmpty()) {
      LOG.warn(
          "Java clients and balsactl cannot accept the certificate; " + TlsLibrary.REMEDY,
          "endpoint",
          config.endpoint(),
          "file",
          config.server().certificate());
    }
  }

  /**
   * Returns the context for a connection.
   *
   * @param needed the library that the client needs; null if that is not known
   * @param http2 whether HTTP/2 is offered, in addition to HTTP/1.1
   */
  synchronized SslContext get(TlsLibrary needed, boolean http2) throws IOException {
    Kind kind = new Kind(needed == null ? defaultLibrary : recipe(http2).usable(needed), http2);
    SslContext context = contextsByKind.get(kind);
    if (context == null) {
      context = recipe(http2).with(kind.library());
      // The JDK's tickets cannot be turned off, but a new context cannot read those of another.
      if (kind.library() != TlsLibrary.JDK || !config.requiresClientCertificates()) {
        contextsByKind.put(kind, context);
      }
    }
    return context;
  }

  private ContextRecipe recipe(boolean http2) {
    return new ContextRecipe(
        false,
        keys,
        callers,
        config.requiresClientCertificates(),
        config.protocols(),
        ContextRecipe.suites(config.cipherSuites()),
        http2
            ? List.of(ApplicationProtocolNames.HTTP_2, ApplicationProtocolNames.HTTP_1_1)
            : List.of(ApplicationProtocolNames.HTTP_1_1));
  }
}
