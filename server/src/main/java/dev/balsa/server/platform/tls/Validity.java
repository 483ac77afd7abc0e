package dev.balsa.server.platform.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;

/**
 * The period of the certificate that expires first among those on which a handshake depends.
 *
 * @param file where that certificate is
 */
public record Validity(Path file, Instant from, Instant until) {
  private static final Comparator<Validity> BY_END = Comparator.comparing(Validity::until);
  private static final Duration MAX_WARNING = Duration.ofDays(30);

  /**
   * Follows a chain up to its authority. Other authorities do not count, and of several with one
   * name only the newest: a file may keep old ones during a rotation.
   */
  static Validity of(
      Path chainFile,
      List<X509Certificate> chain,
      Path authorityFile,
      List<X509Certificate> authorities) {
    Validity first = of(chainFile, chain.get(0));
    for (X509Certificate link : chain) {
      first = first.orEarlier(of(chainFile, link));
      Optional<Validity> authority =
          authorities.stream()
              .filter(each -> each.getSubjectX500Principal().equals(link.getIssuerX500Principal()))
              .map(each -> of(authorityFile, each))
              .max(BY_END);
      if (authority.isPresent()) {
        return first.orEarlier(authority.get());
      }
    }
    return first;
  }

  private static Validity of(Path file, X509Certificate certificate) {
    return new Validity(
        file, certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  Validity orEarlier(Validity other) {
    return BinaryOperator.minBy(BY_END).apply(this, other);
  }

  /**
   * Whether less than 30 days are left, and less than a quarter of the period: tools that renew
   * short-lived certificates do so with a third or more left.
   */
  public boolean isEnding(Instant now) {
    Duration left = Duration.between(now, until);
    return left.compareTo(MAX_WARNING) < 0
        && left.compareTo(Duration.between(from, until).dividedBy(4)) < 0;
  }
}
