package dev.balsa.server.bootstrap;

import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import java.net.URI;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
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
    String open =
        join(
            unverified(config.listenPeerUrls(), checksPeerCertificates(config)), UrlList::isRemote);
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
   * Shows the open ports in the cluster's status, and warns of those that other machines reach.
   *
   * @param hasUsers whether authentication is enabled, which can change at any time
   */
  static void run(
      BalsaConfig config,
      HealthBoard board,
      BooleanSupplier hasUsers,
      boolean hasClientPort,
      boolean hasPeerPort) {
    boolean secret = JoinSettings.hasSecret(config);
    if (hasClientPort) {
      boolean verifies =
          JoinSettings.securesClients(config)
              || !config.get(ClientTlsSettings.TRUSTED_CA_FILE).isEmpty();
      show(
          config,
          board,
          "client",
          unverified(config.allListenClientUrls(), verifies),
          () -> secret || !hasUsers.getAsBoolean(),
          secret
              ? "use https once all clients have the join secret or certificates"
              : "enable authentication, or require certificates with --trusted-ca-file");
    }
    if (hasPeerPort && !JoinSettings.requiresSecret(config)) {
      show(
          config,
          board,
          "peer",
          unverified(config.listenPeerUrls(), checksPeerCertificates(config)),
          () -> true,
          secret
              ? "remove --balsa-insecure once all members and clients have the join secret"
              : "set a join secret, or require certificates with --peer-trusted-ca-file");
    }
  }

  private static boolean checksPeerCertificates(BalsaConfig config) {
    return !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
        && !config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty();
  }

  private static List<URI> unverified(List<URI> urls, boolean checksCertificates) {
    return urls.stream()
        .filter(url -> !SocketFiles.isSocketUrl(url))
        .filter(url -> !(checksCertificates && UrlList.isSecure(url)))
        .toList();
  }

  private static String join(List<URI> urls, Predicate<URI> included) {
    return urls.stream().filter(included).map(URI::toString).collect(Collectors.joining(","));
  }

  private static void show(
      BalsaConfig config,
      HealthBoard board,
      String port,
      List<URI> urls,
      BooleanSupplier isOpen,
      String remedy) {
    String text = "anyone who can reach the " + port + " port";
    // A member with a secret passes for protected from its own machine, too.
    String shown = join(urls, url -> JoinSettings.hasSecret(config) || UrlList.isRemote(url));
    if (!shown.isEmpty()) {
      board.noticeWhile(
          isOpen,
          "open-" + port + "-port",
          "member %s is open to %s at %s: %s".formatted(config.name(), text, shown, remedy));
    }
    String remote = join(urls, UrlList::isRemote);
    if (!remote.isEmpty() && isOpen.getAsBoolean()) {
      LOG.warn(text + " can read and change all data; " + remedy, "urls", remote);
    }
  }
}
