package dev.balsa.server.platform.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.CertificateAlerts;
import dev.balsa.client.tls.ContextRecipe;
import dev.balsa.client.tls.Distrust;
import dev.balsa.client.tls.KeyPairFiles;
import dev.balsa.client.tls.OwnKeys;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.client.x509.ParsedCertificate;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  private ServerContexts(TlsConfig config, KeyPairFiles self) throws IOException {
    this.config = config;
    this.self = self;
    this.keys = new OwnKeys(() -> self);
    // If no client certificates are requested, the JVM's default trust store with its more than a
    // hundred authorities is not read.
    this.callers =
        config.requiresClientCertificates()
            ? CallerChecks.read(config)
            : new Distrust("no certificate was requested");
    this.authorities =
        config.authorities() == null || config.selfSigned()
            ? List.of()
            : new PemFile(config.authorities()).certificates();
    TlsLibrary first =
        config.requiresClientCertificates()
            ? TlsLibrary.forPeersLike(self.chain(), authorities)
            : TlsLibrary.fastest();
    this.defaultLibrary = recipe(true).usable(first);
  }

  /**
   * Reads the files.
   *
   * @throws IOException if they cannot be read or do not match; with a one-line message for the
   *     operator
   */
  static ServerContexts read(TlsConfig config) throws IOException {
    ServerContexts contexts =
        new ServerContexts(
            config, KeyPairFiles.read(config.server().certificate(), config.server().key()));
    contexts.get(null, true); // reports unusable files before the first connection
    contexts.warnIfNotValid();
    contexts.warnIfUnreadable();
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
      contextsByKind.put(kind, context);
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

  /** Checks the certificates of clients. Immutable; recreated when files change. */
  static final class CallerChecks extends Distrust {

    private final X509ExtendedTrustManager authorities;
    private final AllowedCertificateNames names;
    private final Set<BigInteger> revoked;

    private CallerChecks(
        X509ExtendedTrustManager authorities, TlsConfig config, Set<BigInteger> revoked) {
      super("this trust manager verifies only client certificates");
      this.authorities = authorities;
      this.names = AllowedCertificateNames.of(config);
      this.revoked = revoked;
    }

    static CallerChecks read(TlsConfig config) throws IOException {
      return new CallerChecks(
          Authorities.read(config.authorities()),
          config,
          config.revocations() == null ? Set.of() : new PemFile(config.revocations()).revoked());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      try {
        authorities.checkClientTrusted(chain, authType);
        names.check(chain[0]);
      } catch (CertificateException e) {
        throw CertificateAlerts.with(e);
      }
      for (X509Certificate certificate : chain) {
        BigInteger serial = ParsedCertificate.of(certificate).serial();
        if (revoked.contains(serial)) {
          throw CertificateAlerts.revoked(
              "transport: certificate serial " + serial.toString(16) + " revoked");
        }
      }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return authorities.getAcceptedIssuers();
    }
  }
}
