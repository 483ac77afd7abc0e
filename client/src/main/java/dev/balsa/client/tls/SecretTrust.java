package dev.balsa.client.tls;

import dev.balsa.client.tls.SecretAuthority.Role;
import dev.balsa.client.x509.UnknownAuthorityException;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Trusts the certificates that a {@link SecretAuthority} has issued. Only the signature counts, so
 * wrong clocks, NAT and changed addresses do not matter. Immutable.
 */
public final class SecretTrust extends Distrust {

  /** Why a certificate is rejected. */
  public static final String OTHER_SECRET = "it has another join secret";

  private final List<SecretAuthority> authorities;

  /** Trusts the holders of any of these secrets in a role. */
  public SecretTrust(SharedSecrets secrets, Role role) {
    super(OTHER_SECRET);
    authorities = secrets.all().stream().map(secret -> new SecretAuthority(secret, role)).toList();
  }

  /** Returns the authorities, in the order of their secrets. */
  public List<SecretAuthority> authorities() {
    return authorities;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      checkServerTrusted(chain, authType);
    } catch (CertificateException e) {
      throw CertificateAlerts.with(e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    X509Certificate shown = JdkProviders.parse(chain[0].getEncoded());
    GeneralSecurityException failure = new SignatureException();
    for (SecretAuthority authority : authorities) {
      try {
        shown.verify(authority.publicKey(), JdkProviders.curves());
        return;
      } catch (GeneralSecurityException e) {
        failure = e;
      }
    }
    CertificateException refusal = new UnknownAuthorityException(OTHER_SECRET);
    refusal.addSuppressed(failure);
    throw refusal;
  }
}
