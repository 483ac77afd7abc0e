package dev.balsa.server.config;

import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps etcd's URLs and TLS flags from weakening the join secret. A port's own certificate takes
 * the place of the secret's TLS, so an authority of the operator must then keep callers out. Users
 * do not count: authentication can be disabled through any member, and some calls need no login.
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
    for (URI url : config.allListenClientUrls()) {
      if (JoinSettings.requiresSecret(config) && UrlList.isRemote(url) && !UrlList.isSecure(url)) {
        throw new ConfigException(
            "%s would serve other machines without the join secret: listen on https and advertise that, or set --balsa-insecure until all clients have the secret or certificates"
                .formatted(url));
      }
    }
    if (admitsAnyClient(config)) {
      throw new ConfigException(
          "%s would replace the join secret on the client port, and verifies no one: remove it, because the secret encrypts that port, or set --cert-file with --trusted-ca-file"
              .formatted(
                  config.get(ClientTlsSettings.CERT_FILE).isEmpty()
                      ? "--auto-tls"
                      : "--cert-file without an authority"));
    }
  }

  private static boolean admitsAnyClient(BalsaConfig config) {
    boolean unverified =
        config.get(ClientTlsSettings.CERT_FILE).isEmpty()
            ? config.get(ClientTlsSettings.AUTO_TLS)
            : config.get(ClientTlsSettings.TRUSTED_CA_FILE).isEmpty();
    return unverified
        && JoinSettings.requiresSecret(config)
        && config.allListenClientUrls().stream().anyMatch(UrlList::isSecure);
  }

  private static boolean anySecure(List<URI> some, List<URI> others) {
    return Stream.concat(some.stream(), others.stream()).anyMatch(UrlList::isSecure);
  }
}
