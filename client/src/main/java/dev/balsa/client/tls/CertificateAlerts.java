package dev.balsa.client.tls;

import dev.balsa.client.x509.UnknownAuthorityException;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslCertificateException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;

/**
 * Selects the TLS alert that tells the peer why its certificate was rejected. By default, BoringSSL
 * sends {@code internal_error} for all reasons except an invalid date. The JDK chooses its alerts
 * itself.
 */
public final class CertificateAlerts {

  // OpenSSL's verification results, each of which has its own alert.
  private static final int EXPIRED = 10;
  private static final int UNKNOWN_AUTHORITY = 20;
  private static final int REVOKED = 23;
  private static final int REJECTED = 28;

  private CertificateAlerts() {}

  /** Returns the exception with the alert that matches its reason. */
  public static CertificateException with(CertificateException refusal) {
    return refusal instanceof OpenSslCertificateException
        ? refusal
        : new Refusal(refusal.getMessage(), refusal, resultOf(refusal)).exception();
  }

  /** Returns the exception for a revoked certificate. */
  public static CertificateException revoked(String reason) {
    return new Refusal(reason, null, REVOKED).exception();
  }

  private record Refusal(String reason, CertificateException cause, int result) {
    private CertificateException exception() {
      return TlsLibrary.fastest() == TlsLibrary.BORING_SSL
          ? new OpenSslCertificateException(reason, cause, result)
          : new CertificateException(reason, cause);
    }
  }

  private static int resultOf(CertificateException refusal) {
    if (refusal instanceof CertificateExpiredException
        || refusal instanceof CertificateNotYetValidException) {
      return EXPIRED;
    }
    return refusal instanceof UnknownAuthorityException ? UNKNOWN_AUTHORITY : REJECTED;
  }
}
