package dev.balsa.client.x509;

import java.security.cert.CertificateException;

/** No trusted authority has signed a certificate. */
public final class UnknownAuthorityException extends CertificateException {

  private static final long serialVersionUID = 1;

  /** The hint says why a possible authority was not used; empty if there was none. */
  public UnknownAuthorityException(String hint) {
    super(
        "x509: certificate signed by unknown authority"
            + (hint.isEmpty() ? "" : " (" + hint + ")"));
  }
}
