package dev.balsa.embedded;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.JoinSettings;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The settings of a member that joins a cluster, where the application has given none.
 *
 * @param flags the flags that the application has set
 * @param port the peer port; empty for the default
 * @param clientPort 0 for a free port, negative for none; empty for the default
 */
record JoinDefaults(Map<String, String> flags, OptionalInt port, OptionalInt clientPort) {

  static final String JOIN = JoinSettings.JOIN.name();

  private static final int PEER_PORT = 2380;
  private static final int CLIENT_PORT = 2379;
  private static final long MIN_QUOTA_BYTES = 64L << 20;
  private static final long MAX_QUOTA_BYTES = 2L << 30;
  private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127\\.[0-9.]+|\\[?::1]?");

  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /**
   * Returns the application's flags together with the defaults.
   *
   * @param temporary whether the member has no directory
   * @param loopbackPort whether {@code listen()} has opened a client port for this host alone
   */
  Map<String, String> apply(boolean temporary, boolean loopbackPort) {
    Map<String, String> all = new LinkedHashMap<>();
    URI peer = peerUrl();
    all.put("name", defaultName(peer));
    all.put(EmbeddedPlan.LISTEN_PEER_URLS, peer.toString());
    int forClients = clientPort.orElse(defaultClientPort(peer));
    if (forClients >= 0 && !loopbackPort) {
      int chosen = forClients == 0 ? FreePorts.choose(1).get(0) : forClients;
      String scheme = has("cert-file") || isOn("auto-tls") ? "https" : "http";
      all.put(EmbeddedPlan.LISTEN_CLIENT_URLS, scheme + "://" + peer.getHost() + ":" + chosen);
      // Without users, any web page that a developer visits could write through the gateway.
      all.put("enable-grpc-gateway", String.valueOf(has("balsa-console")));
    } else if (!has(EmbeddedPlan.LISTEN_CLIENT_URLS)) {
      all.put(EmbeddedPlan.ADVERTISE_CLIENT_URLS, "");
    }
    all.put(JoinSettings.EPHEMERAL.name(), String.valueOf(temporary));
    // The host's garbage collector also pauses the member.
    all.put("election-timeout", "3000");
    if (!has("auto-compaction-mode")) {
      all.put("auto-compaction-retention", "10m");
    }
    // The key index is on the host's heap, and grows with the store.
    long quota = Runtime.getRuntime().maxMemory() / 4;
    all.put(
        "quota-backend-bytes",
        String.valueOf(Math.max(MIN_QUOTA_BYTES, Math.min(MAX_QUOTA_BYTES, quota))));
    all.put("balsa-auto-disarm", "true");
    all.putAll(flags);
    return all;
  }

  /** A cluster whose addresses are all on the loopback interface stays there. */
  private URI peerUrl() {
    if (has(EmbeddedPlan.LISTEN_PEER_URLS)) {
      if (port.isPresent()) {
        throw new IllegalArgumentException("set either port() or --listen-peer-urls, not both");
      }
      return firstUrl(EmbeddedPlan.LISTEN_PEER_URLS);
    }
    List<HostPort> others =
        JoinSettings.addresses(
            BalsaConfig.builder()
                .set(JoinSettings.JOIN, flags.get(JOIN).replaceAll("(?i)https://", ""))
                .build());
    boolean local = others.stream().allMatch(each -> isLoopback(each.host()));
    int chosen = port.orElseGet(() -> defaultPort(others, local));
    String scheme = has("peer-cert-file") || isOn("peer-auto-tls") ? "https" : "http";
    String host = local ? loopbackHost(others.get(0).host()) : "0.0.0.0";
    return URI.create(scheme + "://" + host + ":" + chosen);
  }

  private static String loopbackHost(String listed) {
    return listed.contains(":") ? "[::1]" : "127.0.0.1";
  }

  /** The port of all entries of the join list, if they agree on one. */
  private int defaultPort(List<HostPort> others, boolean local) {
    if (has(EmbeddedPlan.PEER_URLS)) {
      return HostPort.of(firstUrl(EmbeddedPlan.PEER_URLS)).port();
    }
    if (others.stream().map(HostPort::port).distinct().count() > 1) {
      throw new IllegalArgumentException(
          "join(\"%s\") has different ports%s: set this instance's own with port(), such as port(%d)"
              .formatted(flags.get(JOIN), local ? " on this host" : "", others.get(0).port()));
    }
    return others.get(0).port();
  }

  private URI firstUrl(String flag) {
    return URI.create(flags.get(flag).split(",", 2)[0].strip());
  }

  /**
   * Other instances use the client port when their own member is down. It stays closed if it would
   * let in callers whom the peer port keeps out.
   */
  private int defaultClientPort(URI peer) {
    boolean peersProve = has(JoinSettings.SECRET_FILE.name()) || peer.getScheme().equals("https");
    if (peersProve && !has("trusted-ca-file")) {
      return -1;
    }
    return peer.getPort() == PEER_PORT ? CLIENT_PORT : 0;
  }

  /** Instances on one host differ in their port. */
  private String defaultName(URI peer) {
    if (has("name")) {
      return flags.get("name");
    }
    try {
      String host = InetAddress.getLocalHost().getHostName();
      return peer.getPort() == PEER_PORT ? host : host + "-" + peer.getPort();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("cannot find the name of this host: call name()", e);
    }
  }

  private boolean has(String flag) {
    return !flags.getOrDefault(flag, "").isEmpty();
  }

  private boolean isOn(String flag) {
    return "true".equals(flags.get(flag));
  }
}
