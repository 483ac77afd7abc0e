package dev.balsa.client.tls;

import dev.balsa.client.x509.ChainVerifier;
import dev.balsa.client.x509.ChainVerifier.Purpose;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * Trusts certificates that Go would trust with the same authorities. It always checks the host name
 * of a server, because TLS libraries differ in whether they ask for that. Thread-safe.
 */
final class AuthorityTrust extends Distrust {

  private final List<X509Certificate> authorities;
  private final List<String> aliases;
  private final ChainVerifier verifier;

  AuthorityTrust(List<X509Certificate> authorities, List<String> aliases)
      throws CertificateException {
    super("cannot check a server's certificate without its host name");
    this.authorities = List.copyOf(authorities);
    this.aliases = List.copyOf(aliases);
    this.verifier = new ChainVerifier(authorities);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verifier.verify(chain, Purpose.CLIENT, Instant.now());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServer(chain, authType, engine == null ? null : engine.getPeerHost());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    SSLSession session = socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null;
    checkServer(chain, authType, session == null ? null : session.getPeerHost());
  }

  private void checkServer(X509Certificate[] chain, String authType, String host)
      throws CertificateException {
    if (host == null) {
      checkServerTrusted(chain, authType); // rejects
    }
    verifier.verify(chain, Purpose.SERVER, Instant.now());
    for (String alias : aliases) {
      if (HostNames.matches(chain[0], alias)) {
        return;
      }
    }
    HostNames.check(chain[0], host);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.toArray(X509Certificate[]::new);
  }
}
