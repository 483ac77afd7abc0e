package dev.balsa.server.platform.tls;

import dev.balsa.client.tls.HostNames;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The names of which a peer's certificate must contain one. Applies to clients and to members that
 * this one connects to.
 *
 * @param commonNames empty for any; if not empty, host names are ignored
 * @param hostNames empty for any
 */
record AllowedCertificateNames(List<String> commonNames, List<String> hostNames) {

  static final AllowedCertificateNames ANY = new AllowedCertificateNames(List.of(), List.of());

  static AllowedCertificateNames of(TlsConfig config) {
    return new AllowedCertificateNames(config.commonNames(), config.hostNames());
  }

  /**
   * Rejects a certificate without an allowed name.
   *
   * @throws CertificateException with etcd's message, which mentions clients only
   */
  void check(X509Certificate certificate) throws CertificateException {
    if (!isAllowed(certificate)) {
      throw new CertificateException("client certificate authentication failed");
    }
  }

  private boolean isAllowed(X509Certificate certificate) throws CertificateException {
    if (!commonNames.isEmpty()) {
      return commonNames.contains(CertificateSubject.commonName(certificate));
    }
    for (String host : hostNames) {
      if (HostNames.matches(certificate, host)) {
        return true;
      }
    }
    return hostNames.isEmpty();
  }
}
