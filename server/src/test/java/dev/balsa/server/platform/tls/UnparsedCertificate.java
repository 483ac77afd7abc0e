package dev.balsa.server.platform.tls;

import java.math.BigInteger;
import java.security.Principal;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.Set;

/** Any bytes, for the JDK's TLS to present as a certificate. */
@SuppressWarnings({"deprecation", "serial"}) // required by the superclass
final class UnparsedCertificate extends X509Certificate {

  private final byte[] encoded;
  private final PublicKey key;

  UnparsedCertificate(byte[] encoded, PublicKey key) {
    this.encoded = encoded;
    this.key = key;
  }

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public PublicKey getPublicKey() {
    return key;
  }

  @Override
  public String toString() {
    return "an unparsed certificate";
  }

  @Override
  public void checkValidity() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void checkValidity(Date date) {
    throw new UnsupportedOperationException();
  }

  @Override
  public int getVersion() {
    throw new UnsupportedOperationException();
  }

  @Override
  public BigInteger getSerialNumber() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Principal getIssuerDN() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Principal getSubjectDN() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Date getNotBefore() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Date getNotAfter() {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] getTBSCertificate() {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] getSignature() {
    throw new UnsupportedOperationException();
  }

  @Override
  public int getBasicConstraints() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getSigAlgName() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String getSigAlgOID() {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] getSigAlgParams() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean[] getKeyUsage() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void verify(PublicKey issuer) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void verify(PublicKey issuer, String provider) {
    throw new UnsupportedOperationException();
  }
}
