package dev.balsa.server.platform.tls;

import java.nio.file.Path;
import java.util.HashMap;

/** Certificates from widespread recipes that only one TLS library accepts, for 127.0.0.1. */
public enum CommonRecipe {
  KUBERNETES,
  CERT_MANAGER;

  /** A certificate with its key, and the file that makes others trust it. */
  public record Issued(Path certificate, Path key, Path trusted) {}

  /** Writes the files. */
  public Issued issue(Path directory) throws Exception {
    DraftChain chain = new DraftChain(name(), new HashMap<>());
    if (this == KUBERNETES) {
      CertificateShapes.kubernetes(chain);
    } else {
      CertificateShapes.certManager(chain);
    }
    TlsConfig.KeyFiles own = chain.writeOwn(directory);
    return new Issued(own.certificate(), own.key(), chain.writeTrusted(directory));
  }
}
