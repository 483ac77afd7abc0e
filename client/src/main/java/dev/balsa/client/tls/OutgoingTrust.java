package dev.balsa.client.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Checks server certificates: a trusted authority must have issued them for the host name, and they
 * must pass an additional check.
 */
public final class OutgoingTrust extends Distrust {

  /** An additional check of a server's certificate. */
  @FunctionalInterface
  public interface Check {
    /** Throws an exception if the certificate is not acceptable. */
    void check(X509Certificate certificate) throws CertificateException;
  }

  /** Supplies null if any certificate is acceptable. */
  private final Supplier<? extends X509ExtendedTrustManager> current;

  private final Check extraCheck;
  private final OddServers oddServers;

  /**
   * Creates a trust manager for outgoing connections.
   *
   * @param current called at each handshake; supplies null if any certificate is acceptable
   * @param oddServers is updated with the certificates of servers
   */
  public OutgoingTrust(
      Supplier<? extends X509ExtendedTrustManager> current,
      Check extraCheck,
      OddServers oddServers) {
    // The checks without an engine are rejected, because they cannot verify the host name.
    super("only servers with a known host name can be verified");
    this.current = current;
    this.extraCheck = extraCheck;
    this.oddServers = oddServers;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    oddServers.recordChain(engine, List.of(chain));
    X509ExtendedTrustManager trust = current.get();
    if (trust == null) {
      return;
    }
    try {
      trust.checkServerTrusted(chain, authType, engine);
      extraCheck.check(chain[0]);
    } catch (CertificateException e) {
      throw CertificateAlerts.with(e);
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    X509ExtendedTrustManager trust = current.get();
    return trust == null ? super.getAcceptedIssuers() : trust.getAcceptedIssuers();
  }
}
