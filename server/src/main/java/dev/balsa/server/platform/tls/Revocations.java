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
import java.util.Collection;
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
 * its issuer. If there are none, the first list counts, as it does in etcd for every issuer.
 */
final class Revocations {

  static final Revocations NONE = new Revocations();

  private final Map<X500Principal, Set<BigInteger>> serialsByIssuer = new LinkedHashMap<>();
  private final Set<BigInteger> ofFirstList = new HashSet<>();

  private Revocations() {}

  static Revocations read(Path file) throws IOException {
    List<X509CRL> lists = new PemFile(file).revocationLists();
    Revocations read = new Revocations();
    read.ofFirstList.addAll(serialsOf(lists.get(0)));
    lists.forEach(list -> read.add(list.getIssuerX500Principal(), serialsOf(list)));
    return read;
  }

  private void add(X500Principal issuer, Collection<BigInteger> serials) {
    serialsByIssuer.computeIfAbsent(issuer, absent -> new HashSet<>()).addAll(serials);
  }

  private static List<BigInteger> serialsOf(X509CRL list) {
    Set<? extends X509CRLEntry> entries = list.getRevokedCertificates();
    return entries == null
        ? List.of()
        : entries.stream().map(X509CRLEntry::getSerialNumber).toList();
  }

  /** Throws an exception if any certificate of a chain is revoked. */
  void check(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      BigInteger serial = ParsedCertificate.of(certificate).serial();
      if (serialsByIssuer.values().stream().anyMatch(serials -> serials.contains(serial))) {
        Set<BigInteger> ofIssuer = serialsByIssuer.getOrDefault(issuerOf(certificate), ofFirstList);
        if (ofIssuer.contains(serial)) {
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
