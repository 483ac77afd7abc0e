package dev.balsa.client.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager with a single certificate, read from its files. It presents this certificate
 * regardless of which key types and issuers the peer asks for. A key store would encrypt and
 * decrypt the key with thousands of rounds, which costs more than the rest of a server's startup.
 */
public final class OwnKeys extends X509ExtendedKeyManager {

  private static final String ALIAS = "member";

  private final Supplier<KeyPairFiles> current;

  /**
   * Creates a key manager for the certificate in files.
   *
   * @param current called at each handshake
   */
  public OwnKeys(Supplier<KeyPairFiles> current) {
    this.current = current;
  }

  /** Returns the current chain. */
  public List<X509Certificate> chain() {
    return current.get().chain();
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return ALIAS;
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return ALIAS;
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return ALIAS;
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return ALIAS;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return current.get().chainArray();
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return current.get().key();
  }
}
