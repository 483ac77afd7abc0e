package dev.balsa.client.tls;

import java.io.ByteArrayInputStream;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/**
 * The security providers for the certificates of a secret: the JDK's own, wherever the application
 * has put them in the list. Others, such as Conscrypt, do not let a caller choose an Ed25519 key,
 * and do not take each other's keys.
 */
final class JdkProviders {

  private JdkProviders() {}

  /**
   * Returns the provider of elliptic curves; the first one with Ed25519 if the JDK's is removed.
   */
  static Provider curves() throws NoSuchAlgorithmException {
    Provider jdk = Security.getProvider("SunEC");
    if (jdk != null) {
      return jdk;
    }
    Provider[] others = Security.getProviders("KeyPairGenerator.Ed25519");
    if (others == null) {
      throw new NoSuchAlgorithmException("no security provider has Ed25519");
    }
    return others[0];
  }

  /** Parses a certificate in DER. */
  static X509Certificate parse(byte[] encoded) throws CertificateException {
    Provider jdk = Security.getProvider("SUN");
    CertificateFactory factory =
        jdk == null
            ? CertificateFactory.getInstance("X.509")
            : CertificateFactory.getInstance("X.509", jdk);
    return (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(encoded));
  }
}
