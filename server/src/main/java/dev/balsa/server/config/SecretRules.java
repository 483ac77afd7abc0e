package dev.balsa.server.config;

import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps etcd's TLS flags from weakening the join secret. A port's own certificate takes the place
 * of the secret's TLS, so something else must then keep callers out: an authority of the operator,
 * or on a client port, users.
 */
public final class SecretRules {

  private SecretRules() {}

  /** Whether the member has a secret, and flags for peers' TLS that would admit any caller. */
  public static boolean hasUnverifiedPeerTls(BalsaConfig config) {
    boolean unverified =
        config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
            ? config.get(PeerTlsSettings.PEER_AUTO_TLS)
            : config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty();
    return unverified && JoinSettings.requiresSecret(config);
  }

  /**
   * Checks the settings of the peer port.
   *
   * @throws ConfigException if it would serve callers without the secret
   */
  static void checkPeers(BalsaConfig config) {
    boolean usesOwnTls =
        anySecure(config.listenPeerUrls(), config.initialAdvertisePeerUrls())
            || (JoinSettings.isOn(config) && JoinSettings.usesTls(config));
    if (usesOwnTls && hasUnverifiedPeerTls(config)) {
      throw new ConfigException(
          "%s would replace the join secret on the peer port, and verifies no one: remove it and use http peer URLs, which the secret encrypts, or set --peer-cert-file with --peer-trusted-ca-file"
              .formatted(
                  config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
                      ? "--peer-auto-tls"
                      : "--peer-cert-file without an authority"));
    }
  }

  /**
   * Checks the settings of client ports that are about to be opened.
   *
   * @throws ConfigException if one would serve callers without the secret
   */
  public static void checkClients(BalsaConfig config) {
    if (!admitsAnyClient(config)) {
      return;
    } else if (config.get(ClientTlsSettings.CERT_FILE).isEmpty()) {
      throw new ConfigException(
          "--auto-tls would replace the join secret on the client port, and verifies no one: remove it, because the secret encrypts that port");
    } else if (config.get(AuthSettings.ROOT_PASSWORD).isEmpty()
        && config.get(AuthSettings.ROOT_PASSWORD_FILE).isEmpty()) {
      throw new ConfigException(
          "--cert-file without an authority would replace the join secret on the client port, and verifies no one: remove it, require certificates with --trusted-ca-file, or require users with --root-password-file");
    }
  }

  /**
   * Whether the member has a secret, and a TLS port on which only authentication checks clients.
   */
  public static boolean admitsAnyClient(BalsaConfig config) {
    boolean unverified =
        config.get(ClientTlsSettings.CERT_FILE).isEmpty()
            ? config.get(ClientTlsSettings.AUTO_TLS)
            : config.get(ClientTlsSettings.TRUSTED_CA_FILE).isEmpty();
    return unverified
        && JoinSettings.requiresSecret(config)
        && anySecure(config.listenClientUrls(), config.get(HttpSettings.LISTEN_CLIENT_HTTP_URLS));
  }

  private static boolean anySecure(List<URI> some, List<URI> others) {
    return Stream.concat(some.stream(), others.stream()).anyMatch(UrlList::isSecure);
  }
}
