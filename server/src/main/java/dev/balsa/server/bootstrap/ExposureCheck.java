package dev.balsa.server.bootstrap;

import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Refuses, or warns of, ports through which anyone on the network can read and write all data. */
public final class ExposureCheck {

  private static final Log LOG = Log.of(ExposureCheck.class);

  private ExposureCheck() {}

  /**
   * Refuses a member with {@code --balsa-join} that anyone could join, unless that is asked for.
   *
   * @param config with the URLs that {@link JoinDefaults} derives
   * @param remedy what to set, in the terms of the caller's user
   * @throws ConfigException if the member must not start
   */
  public static void requireProtection(BalsaConfig config, String remedy) {
    if (JoinSettings.hasSecret(config) || config.get(JoinSettings.INSECURE)) {
      return;
    }
    boolean checksCertificates =
        !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
            && !config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty();
    String open = open(config.listenPeerUrls(), checksCertificates);
    if (!open.isEmpty()) {
      throw new ConfigException(
          "anyone who can reach %s could join the cluster, and read and change all data. Run %s, copy that file to each machine, and %s"
              .formatted(open, SharedSecrets.RECIPE, remedy));
    }
  }

  /**
   * Refuses etcd's peer protocol if only the join secret would protect the peer port.
   *
   * @throws ConfigException if the member must not start
   */
  static void requireProtectionWithEtcd(BalsaConfig config) {
    if (JoinConfig.isClosed(config)) {
      throw new ConfigException(
          "the join secret cannot protect the peer port until the move from etcd is finished. Until then, require certificates with --peer-trusted-ca-file, or leave the cluster open with --balsa-insecure");
    }
  }

  /**
   * @param hasUsers whether authentication is enabled
   */
  static void run(BalsaConfig config, boolean hasUsers, boolean hasPeerPort) {
    List<URI> clients = new ArrayList<>(config.listenClientUrls());
    clients.addAll(config.get(HttpSettings.LISTEN_CLIENT_HTTP_URLS));
    if (!hasUsers) {
      warn(
          "client",
          clients,
          JoinSettings.securesClients(config)
              || !config.get(ClientTlsSettings.TRUSTED_CA_FILE).isEmpty(),
          "enable authentication, or require certificates with --trusted-ca-file");
    }
    boolean joins = JoinSettings.isOn(config);
    if (hasPeerPort && !JoinSettings.hasSecret(config)) {
      warn(
          "peer",
          config.listenPeerUrls(),
          !config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty(),
          (joins ? "set --balsa-join-secret-file, or " : "")
              + "require certificates with --peer-trusted-ca-file");
    }
  }

  private static String open(List<URI> urls, boolean checksCertificates) {
    return urls.stream()
        .filter(url -> !SocketFiles.isSocketUrl(url) && !UrlList.isLoopback(UrlList.hostOf(url)))
        .filter(url -> !(checksCertificates && UrlList.isSecure(url)))
        .map(URI::toString)
        .collect(Collectors.joining(","));
  }

  private static void warn(String port, List<URI> urls, boolean checksCertificates, String remedy) {
    String open = open(urls, checksCertificates);
    if (!open.isEmpty()) {
      LOG.warn(
          "anyone who can reach the " + port + " port can read and change all data; " + remedy,
          "urls",
          open);
    }
  }
}
