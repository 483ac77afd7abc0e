package dev.balsa.client.tls;

import dev.balsa.client.x509.ParsedCertificate;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The TLS implementations. Each rejects some certificates before a trust manager sees them, and
 * that is not configurable; the package documentation lists them. The JDK's handshakes cost three
 * times as much.
 */
public enum TlsLibrary {
  /** BoringSSL, which gRPC includes for common platforms. */
  BORING_SSL,
  JDK;

  /** What to do about a certificate that no library accepts. */
  public static final String REMEDY =
      "reissue it and its CA certificate with a subject such as CN=etcd";

  private static final int LARGEST_CURVE_BITS = 384;

  /** Returns the library to use if the peer does not present a certificate. */
  public static TlsLibrary fastest() {
    return !Musl.IN_USE && OpenSsl.isAvailable() ? BORING_SSL : JDK;
  }

  /**
   * Returns the library to try first if the peer presents a certificate.
   *
   * @param examples authorities, or certificates like the peer's
   */
  public static TlsLibrary forSignaturesLike(Collection<X509Certificate> examples) {
    if (examples.stream().anyMatch(TlsLibrary::hasEmptySubject)) {
      return fastest();
    }
    boolean ordinary =
        examples.stream()
            .allMatch(
                one ->
                    isOrdinary(one.getPublicKey())
                        && (one.getBasicConstraints() >= 0 || maySign(one)));
    return ordinary ? fastest() : JDK;
  }

  /**
   * Returns the library to try first, assuming that the peer's certificate was made like the own.
   *
   * @param own the own chain; empty for none
   */
  public static TlsLibrary forPeersLike(
      List<X509Certificate> own, Collection<X509Certificate> authorities) {
    List<TlsLibrary> capable = own.isEmpty() ? List.of() : accepting(own);
    if (capable.size() == 1) {
      return capable.get(0);
    }
    List<X509Certificate> examples = new ArrayList<>(own);
    examples.addAll(authorities);
    return forSignaturesLike(examples);
  }

  /** Returns the available libraries that can receive this chain from a peer, the fastest first. */
  public static List<TlsLibrary> accepting(List<X509Certificate> chain) {
    List<TlsLibrary> capable = new ArrayList<>();
    X509Certificate leaf = chain.get(0);
    if (fastest() == BORING_SSL
        && has(leaf, parsed -> isOrdinary(parsed.publicKey()) && parsed.allowsDigitalSignature())) {
      capable.add(BORING_SSL);
    }
    if (chain.stream().allMatch(one -> has(one, ParsedCertificate::isReadableByJdk))) {
      capable.add(JDK);
    }
    return capable;
  }

  /** Returns whether every library accepts signatures of such a key. */
  public static boolean isOrdinary(PublicKey key) {
    return key instanceof ECPublicKey ec
        ? ec.getParams().getCurve().getField().getFieldSize() <= LARGEST_CURVE_BITS
        : key.getAlgorithm().startsWith("RSA");
  }

  /** Returns whether BoringSSL can present a certificate as its own; the JDK always can. */
  static boolean canBoringSslPresent(X509Certificate own) {
    return !(own.getPublicKey() instanceof ECPublicKey) || maySign(own);
  }

  static boolean hasEmptySubject(X509Certificate certificate) {
    return has(certificate, ParsedCertificate::hasEmptySubject);
  }

  private static boolean maySign(X509Certificate certificate) {
    return has(certificate, ParsedCertificate::allowsDigitalSignature);
  }

  private interface Property {
    boolean of(ParsedCertificate certificate) throws CertificateException;
  }

  private static boolean has(X509Certificate certificate, Property property) {
    try {
      return property.of(ParsedCertificate.of(certificate));
    } catch (CertificateException e) {
      return false; // this only chooses a library; the verification reports the defect
    }
  }
}
