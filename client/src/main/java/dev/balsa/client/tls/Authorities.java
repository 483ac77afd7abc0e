package dev.balsa.client.tls;

import dev.balsa.client.pem.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Creates trust managers from certificate authorities; they verify certificates as Go does. */
public final class Authorities {

  private Authorities() {}

  /**
   * Returns a trust manager for the authorities in a file.
   *
   * @param file PEM; null for the authorities that the runtime trusts
   */
  public static X509ExtendedTrustManager read(Path file) throws IOException {
    return read(file, List.of());
  }

  /**
   * Returns a trust manager for the authorities in a file.
   *
   * @param aliases names that a server's certificate may have in place of its host
   */
  public static X509ExtendedTrustManager read(Path file, List<String> aliases) throws IOException {
    try {
      return of(file == null ? ofRuntime() : new PemFile(file).certificates(), aliases);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "cannot load the CA certificates in " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Returns a trust manager for the authorities in a key store.
   *
   * @param store null for the authorities that the runtime trusts
   */
  public static X509ExtendedTrustManager in(KeyStore store) throws GeneralSecurityException {
    if (store == null) {
      return of(ofRuntime(), List.of());
    }
    List<X509Certificate> authorities = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.getCertificate(alias) instanceof X509Certificate found) {
        authorities.add(found);
      }
    }
    return of(authorities, List.of());
  }

  private static X509ExtendedTrustManager of(
      List<X509Certificate> authorities, List<String> aliases) throws CertificateException {
    if (!authorities.isEmpty()
        && authorities.stream().allMatch(TlsLibrary::hasEmptySubject)
        && TlsLibrary.fastest() == TlsLibrary.JDK) {
      throw new CertificateException(
          "Java's TLS, the only one on this platform, cannot read a certificate without an issuer; "
              + TlsLibrary.REMEDY);
    }
    return new AuthorityTrust(authorities, aliases);
  }

  private static List<X509Certificate> ofRuntime() throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init((KeyStore) null);
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509TrustManager found) {
        return List.of(found.getAcceptedIssuers());
      }
    }
    throw new GeneralSecurityException("this Java runtime has no trusted CA certificates");
  }
}
