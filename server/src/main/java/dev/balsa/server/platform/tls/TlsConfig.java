package dev.balsa.server.platform.tls;

import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.KeyPairFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The TLS settings of one of the two ports.
 *
 * @param endpoint {@code client} or {@code peer}, for logs
 * @param server the certificate for accepted connections; null if it comes from the join secret
 * @param outgoing the certificate for connections that this member opens
 * @param authorities trusted certificates as PEM; null for the JVM's default trust store
 * @param clientCertAuth whether clients must present a certificate even if no authorities are
 *     configured
 * @param revocations certificate revocation list, PEM or DER; null for none
 * @param commonNames allowed common names of client certificates; empty for any
 * @param hostNames allowed host names of client certificates; empty for any
 * @param checkOrigin whether the names in a client's certificate must match the address that it
 *     connects from
 * @param protocols TLS versions by the JDK's names, such as {@code TLSv1.3}
 * @param cipherSuites by the JDK's names, for TLS 1.2; empty for the secure defaults
 * @param selfSigned whether {@code server} is a self-signed certificate of the member: then no
 *     client certificates are requested, and the certificates of other members are not verified
 */
public record TlsConfig(
    String endpoint,
    KeyFiles server,
    KeyFiles outgoing,
    Path authorities,
    boolean clientCertAuth,
    Path revocations,
    List<String> commonNames,
    List<String> hostNames,
    boolean checkOrigin,
    List<String> protocols,
    List<String> cipherSuites,
    boolean selfSigned) {

  /**
   * All programs that can use the certificates of a secret have TLS 1.3, which hides a client's.
   */
  static final List<String> SECRET_VERSIONS = List.of("TLSv1.3");

  /**
   * A certificate and its private key.
   *
   * @param certificate PEM, followed by its chain
   * @param key PEM, not encrypted
   */
  public record KeyFiles(Path certificate, Path key) {

    /** Reads both files, and warns of parts that it skips. */
    KeyPairFiles read() throws IOException {
      KeyPairFiles read = KeyPairFiles.read(certificate, key);
      new PemFile(certificate).warnOfSkippedParts();
      if (!key.equals(certificate)) {
        new PemFile(key).warnOfSkippedParts();
      }
      return read;
    }
  }

  public TlsConfig {
    commonNames = List.copyOf(commonNames);
    hostNames = List.copyOf(hostNames);
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
  }

  /** The settings of a port that only holders of the join secret may use. */
  static TlsConfig ofSecret(String endpoint) {
    List<String> any = List.of();
    return new TlsConfig(
        endpoint, null, null, null, false, null, any, any, false, SECRET_VERSIONS, any, false);
  }

  /** Whether the certificates come from the join secret. */
  public boolean isOfSecret() {
    return server == null;
  }

  /** Whether clients must present a certificate; as in etcd, configured authorities imply it. */
  public boolean requiresClientCertificates() {
    return isOfSecret() || (!selfSigned && (clientCertAuth || authorities != null));
  }
}
