package dev.balsa.server.platform.tls;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * The self-signed certificate of a member ({@code --auto-tls}, {@code --peer-auto-tls}). It
 * encrypts connections, but does not prove the member's identity. Created once and kept.
 */
public final class SelfSigned {

  private static final Log LOG = Log.of(SelfSigned.class);

  private SelfSigned() {}

  /**
   * Returns the files in a directory, and creates them if they do not exist.
   *
   * @param hosts the host names and addresses of the certificate
   * @param years validity of the certificate
   * @param now start of the validity
   * @throws IOException if they cannot be created; with a one-line message for the operator
   */
  public static TlsConfig.KeyFiles in(Path directory, List<String> hosts, long years, Instant now)
      throws IOException {
    if (years == 0) {
      throw new IOException("selfSignedCertValidity is invalid,it should be greater than 0");
    }
    Path certificate = directory.resolve("cert.pem").toAbsolutePath();
    Path key = directory.resolve("key.pem").toAbsolutePath();
    if (!Files.exists(certificate) || !Files.exists(key)) {
      try {
        CertificateMaker.generate(certificate, key, hosts, years, now);
      } catch (NoClassDefFoundError e) {
        throw new IOException(
            "generating certificates requires BouncyCastle (org.bouncycastle:bcpkix-jdk18on),"
                + " which is not on the class path",
            e);
      }
      LOG.warn("automatically generate certificates", "cert-file", certificate);
    }
    return new TlsConfig.KeyFiles(certificate, key);
  }
}
