package dev.balsa.client.x509;

import java.math.BigInteger;
import java.security.Principal;
import java.security.PublicKey;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * A certificate that the JDK refuses to parse, such as one with an empty issuer. It has what TLS
 * libraries need to present it; everything else is read through {@link ParsedCertificate}.
 */
@SuppressWarnings({"deprecation", "serial", "JavaUtilDate"}) // all required by the superclass
final class LenientCertificate extends X509Certificate {

  private final ParsedCertificate parsed;
  private final PublicKey key;

  LenientCertificate(ParsedCertificate parsed, PublicKey key) {
    this.parsed = parsed;
    this.key = key;
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    parsed.checkValidity(Instant.now());
  }

  @Override
  public void checkValidity(Date date)
      throws CertificateExpiredException, CertificateNotYetValidException {
    parsed.checkValidity(date.toInstant());
  }

  @Override
  public byte[] getEncoded() {
    return parsed.encoded.clone();
  }

  @Override
  public PublicKey getPublicKey() {
    return key;
  }

  @Override
  public int getVersion() {
    return parsed.version;
  }

  @Override
  public BigInteger getSerialNumber() {
    return parsed.serial();
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return new X500Principal(parsed.issuer.bytes());
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return new X500Principal(parsed.subject.bytes());
  }

  @Override
  public Principal getIssuerDN() {
    return getIssuerX500Principal();
  }

  @Override
  public Principal getSubjectDN() {
    return getSubjectX500Principal();
  }

  @Override
  public Date getNotBefore() {
    return Date.from(parsed.notBefore);
  }

  @Override
  public Date getNotAfter() {
    return Date.from(parsed.notAfter);
  }

  @Override
  public byte[] getTBSCertificate() {
    return parsed.toBeSigned.clone();
  }

  @Override
  public byte[] getSignature() {
    return parsed.signature.clone();
  }

  @Override
  public int getBasicConstraints() {
    return parsed.extensions.isAuthority ? parsed.extensions.maxPathLength : -1;
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return parsed.extensions.unhandled != null;
  }

  @Override
  public String toString() {
    return "certificate " + ParsedCertificate.quote(parsed.commonName());
  }

  @Override
  public String getSigAlgName() {
    throw unsupported();
  }

  @Override
  public String getSigAlgOID() {
    throw unsupported();
  }

  @Override
  public byte[] getSigAlgParams() {
    throw unsupported();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    throw unsupported();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    throw unsupported();
  }

  @Override
  public boolean[] getKeyUsage() {
    throw unsupported();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    throw unsupported();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    throw unsupported();
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    throw unsupported();
  }

  @Override
  public void verify(PublicKey issuer) {
    throw unsupported();
  }

  @Override
  public void verify(PublicKey issuer, String provider) {
    throw unsupported();
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("the JDK cannot parse this certificate");
  }
}
