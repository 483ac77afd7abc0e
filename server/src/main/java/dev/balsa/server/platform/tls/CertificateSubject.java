package dev.balsa.server.platform.tls;

import dev.balsa.client.x509.ParsedCertificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;

/** Reads the subject of a certificate. */
public final class CertificateSubject {

  private CertificateSubject() {}

  /** The common name; empty if there is none, the last if there are several, as in Go. */
  public static String commonName(X509Certificate certificate) {
    try {
      return ParsedCertificate.of(certificate).commonName();
    } catch (CertificateParsingException e) {
      return ""; // such a certificate does not pass verification
    }
  }
}
