package dev.balsa.server.platform.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.CertificateAlerts;
import dev.balsa.client.x509.ParsedCertificate;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * The revoked certificates of all lists in a file. Immutable.
 *
 * <p>Two authorities may use the same serial number, so a certificate is looked up in the lists of
 * its issuer. If there are none, every list counts, because etcd compares only serial numbers.
 */
final class Revocations {

  private final Map<X500Principal, Set<BigInteger>> serialsByIssuer = new LinkedHashMap<>();

  private Revocations(List<X509CRL> lists) {
    for (X509CRL list : lists) {
      Set<BigInteger> serials =
          serialsByIssuer.computeIfAbsent(list.getIssuerX500Principal(), issuer -> new HashSet<>());
      Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
      if (entries != null) {
        entries.forEach(entry -> serials.add(entry.getSerialNumber()));
      }
    }
  }

  /** Reads a file; null revokes nothing. */
  static Revocations read(Path file) throws IOException {
    return new Revocations(file == null ? List.of() : new PemFile(file).revocationLists());
  }

  /** Throws an exception if any certificate of a chain is revoked. */
  void check(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      BigInteger serial = ParsedCertificate.of(certificate).serial();
      if (serialsByIssuer.values().stream().anyMatch(serials -> serials.contains(serial))) {
        Set<BigInteger> ofIssuer = serialsByIssuer.get(issuerOf(certificate));
        if (ofIssuer == null || ofIssuer.contains(serial)) {
          throw CertificateAlerts.revoked(
              "transport: certificate serial " + serial.toString(16) + " revoked");
        }
      }
    }
  }

  /** BoringSSL's objects fail on a certificate that the JDK cannot parse. */
  private static X500Principal issuerOf(X509Certificate certificate) throws CertificateException {
    return ParsedCertificate.decode(certificate.getEncoded()).getIssuerX500Principal();
  }
}
