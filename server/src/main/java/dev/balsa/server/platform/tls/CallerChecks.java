package dev.balsa.server.platform.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.Authorities;
import dev.balsa.client.tls.CertificateAlerts;
import dev.balsa.client.tls.Distrust;
import dev.balsa.client.tls.HostNames;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/** Checks the certificates of clients against the current files. Thread-safe. */
final class CallerChecks extends Distrust {

  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String ANY_USAGE = "2.5.29.37.0";

  private final boolean serversOnly;
  private final AllowedCertificateNames names;
  private final ReloadingValue<X509ExtendedTrustManager> authorities;
  private final ReloadingValue<Revocations> revocations;

  /**
   * Reads the files for the first time. If no client certificates are requested, it reads nothing,
   * not even the JVM's default trust store with its more than a hundred authorities.
   */
  CallerChecks(TlsConfig config, boolean serversOnly) throws IOException {
    super("this trust manager verifies only client certificates");
    this.serversOnly = serversOnly;
    boolean asks = config.requiresClientCertificates();
    Path trusted = asks ? config.authorities() : null;
    Path revoked = asks ? config.revocations() : null;
    String port = config.endpoint() + " port";
    this.names = AllowedCertificateNames.of(config);
    this.authorities =
        ReloadingValue.of(
            "the authorities of the " + port,
            Collections.singletonList(trusted),
            () -> asks ? readAuthorities(trusted) : new Distrust("no certificate was requested"));
    this.revocations =
        ReloadingValue.of(
            "the revocation lists of the " + port,
            Collections.singletonList(revoked),
            () -> revoked == null ? Revocations.NONE : Revocations.read(revoked));
  }

  /**
   * Reads authorities, and warns of parts that it skips.
   *
   * @param file null for those of the JVM
   */
  static X509ExtendedTrustManager readAuthorities(Path file) throws IOException {
    X509ExtendedTrustManager read = Authorities.read(file);
    if (file != null) {
      new PemFile(file).warnOfSkippedParts();
    }
    return read;
  }

  /** The authorities; a context has a copy of their names, which it sends to clients. */
  ReloadingValue<?> authorities() {
    return authorities;
  }

  ReloadingValue<?> revocations() {
    return revocations;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      authorities.current().checkClientTrusted(chain, authType);
      names.check(chain[0]);
      if (serversOnly && !isValidForAServer(chain[0])) {
        throw new CertificateException(
            "it has a client's certificate; a member's names its host, and is valid for a server");
      }
    } catch (CertificateException e) {
      throw CertificateAlerts.with(e);
    }
    revocations.current().check(chain);
  }

  private static boolean isValidForAServer(X509Certificate caller) throws CertificateException {
    List<String> usages = caller.getExtendedKeyUsage();
    return (usages == null || usages.contains(SERVER_AUTH) || usages.contains(ANY_USAGE))
        && !(HostNames.addresses(caller).isEmpty() && HostNames.dnsNames(caller).isEmpty());
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.current().getAcceptedIssuers();
  }
}
