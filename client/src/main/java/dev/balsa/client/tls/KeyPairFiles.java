package dev.balsa.client.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.pem.PrivateKeys;
import dev.balsa.client.x509.ParsedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A certificate chain and its private key, read from two files.
 *
 * @param chain the chain, starting with the own certificate
 */
public record KeyPairFiles(List<X509Certificate> chain, PrivateKey key) {

  /**
   * Reads both files.
   *
   * @throws IOException if a file cannot be read or the key does not match the certificate; the
   *     message has one line
   */
  public static KeyPairFiles read(Path certificate, Path privateKey) throws IOException {
    List<X509Certificate> chain = new PemFile(certificate).certificates();
    try {
      ParsedCertificate.of(chain.get(0)).publicKey();
      for (X509Certificate issuer : chain.subList(1, chain.size())) {
        ParsedCertificate.of(issuer);
      }
    } catch (CertificateException e) {
      throw new IOException(
          "cannot use the certificate in " + certificate + ": " + e.getMessage(), e);
    }
    PrivateKey key = new PemFile(privateKey).privateKey();
    if (!PrivateKeys.belongTogether(key, chain.get(0).getPublicKey())) {
      throw new IOException(
          "tls: private key does not match public key: " + privateKey + ", " + certificate);
    }
    return new KeyPairFiles(chain, key);
  }

  X509Certificate[] chainArray() {
    return chain.toArray(X509Certificate[]::new);
  }
}
