package dev.balsa.embedded;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.bootstrap.ExposureCheck;
import dev.balsa.server.bootstrap.JoinDefaults;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.DerivedSettings;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.UrlList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The settings of a member that joins a cluster, where the application has given none.
 *
 * @param flags the flags that the application has set
 * @param port the peer port; empty for the default
 * @param clientPort 0 for a free port, negative for none; empty for the default
 */
record JoinFlags(Map<String, String> flags, OptionalInt port, OptionalInt clientPort) {

  static final String JOIN = JoinSettings.JOIN.name();

  private static final int PEER_PORT = 2380;
  private static final int CLIENT_PORT = 2379;

  /**
   * Returns the application's flags together with the defaults.
   *
   * @param temporary whether the member's directory ends with the instance
   * @param loopbackPort whether {@code listen()} has opened a client port for this host alone
   */
  Map<String, String> apply(boolean temporary, boolean loopbackPort) {
    Map<String, String> all = new LinkedHashMap<>();
    if (port.isPresent()) {
      all.put(EmbeddedSettings.LISTEN_PEER_URLS, peerUrlWith(port.getAsInt()));
    }
    all.putAll(flags);
    BalsaConfig derived = derive(all);
    ExposureCheck.requireProtection(
        derived, "set joinSecret(file). To leave the cluster open, set --balsa-insecure");
    URI peer = derived.listenPeerUrls().get(0);
    all.put("name", derived.name());
    all.put(EmbeddedSettings.LISTEN_PEER_URLS, peer.toString());
    if (!has(EmbeddedSettings.LISTEN_PEER_URLS) && !has(EmbeddedSettings.PEER_URLS)) {
      all.put(DerivedSettings.LISTEN_ADDRESS.name(), "true");
    }
    boolean console = has("balsa-console") && !derived.get(HttpSettings.CONSOLE).equals("off");
    // By default, a member with the secret takes no port on its host's loopback interface as well.
    boolean oneAddress =
        JoinSettings.securesClients(derived)
            && JoinSettings.requiresSecret(derived)
            && clientPort.isEmpty()
            && !console;
    int forClients = clientPort.orElse(defaultClientPort(derived));
    if (forClients >= 0 && !loopbackPort && !has(EmbeddedSettings.LISTEN_CLIENT_URLS)) {
      int chosen = forClients == 0 ? FreePorts.choose(1).get(0) : forClients;
      all.put(
          EmbeddedSettings.LISTEN_CLIENT_URLS,
          clientUrls(derived).stream()
              .limit(oneAddress ? 1 : Long.MAX_VALUE)
              .map(url -> url.getScheme() + "://" + url.getHost() + ":" + chosen)
              .collect(Collectors.joining(",")));
    } else if (!has(EmbeddedSettings.LISTEN_CLIENT_URLS)) {
      all.put(EmbeddedSettings.ADVERTISE_CLIENT_URLS, "");
    }
    all.put("enable-grpc-gateway", String.valueOf(console));
    all.put(JoinSettings.EPHEMERAL.name(), String.valueOf(temporary));
    // The host's garbage collector also pauses the member.
    all.put("election-timeout", "3000");
    // Temporary storage is often small. A lasting store keeps the history that it had alone.
    if (temporary && !has("auto-compaction-mode")) {
      all.put("auto-compaction-retention", "10m");
      all.put("balsa-early-compaction", String.valueOf(!has("auto-compaction-retention")));
    }
    all.putAll(flags);
    return all;
  }

  /** The application has asked for a port, or it is protected; so it is not only on loopback. */
  private static List<URI> clientUrls(BalsaConfig derived) {
    List<URI> urls = derived.listenClientUrls();
    URI peer = derived.listenPeerUrls().get(0);
    if (!UrlList.isLoopback(UrlList.hostOf(urls.get(0)))
        || UrlList.isLoopback(UrlList.hostOf(peer))) {
      return urls;
    }
    URI remote = URI.create(urls.get(0).getScheme() + "://" + peer.getAuthority());
    return UrlList.isSecure(remote) && UrlList.isWildcard(UrlList.hostOf(remote))
        ? List.of(remote)
        : List.of(remote, urls.get(0));
  }

  /** Returns the name and the addresses that a standalone member would have. May query DNS. */
  private static BalsaConfig derive(Map<String, String> flags) {
    try {
      return JoinDefaults.apply(EmbeddedSettings.parse(flags).config());
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  /** Returns a URL with this port on the address that the join list names or leads to. */
  private String peerUrlWith(int chosen) {
    if (has(EmbeddedSettings.LISTEN_PEER_URLS)) {
      throw new IllegalArgumentException("set either port() or --listen-peer-urls, not both");
    }
    // Without TLS, the advertised URL has the address instead of a name from the certificate.
    BalsaConfig plain =
        derive(
            Map.of(
                JOIN,
                flags.get(JOIN).replace("https://", ""),
                EmbeddedSettings.LISTEN_PEER_URLS,
                "http://0.0.0.0:" + chosen));
    boolean secure = has("peer-cert-file") || "true".equals(flags.get("peer-auto-tls"));
    return (secure ? "https://" : "http://") + HostPort.of(plain.initialAdvertisePeerUrls().get(0));
  }

  /**
   * Other instances use the client port when their own member is down. It stays closed if it would
   * let in callers whom the peer port keeps out. A root password does not count, because
   * authentication can be off in spite of it.
   */
  private int defaultClientPort(BalsaConfig derived) {
    URI peer = derived.listenPeerUrls().get(0);
    boolean peersProve = JoinSettings.hasSecret(derived) || peer.getScheme().equals("https");
    boolean clientsProve =
        JoinSettings.securesClients(derived) || (has("cert-file") && has("trusted-ca-file"));
    if (peersProve && !clientsProve) {
      return -1;
    }
    // Instances on one host often have consecutive peer ports.
    return peer.getPort() == PEER_PORT ? CLIENT_PORT : 0;
  }

  private boolean has(String flag) {
    return !flags.getOrDefault(flag, "").isEmpty();
  }
}
