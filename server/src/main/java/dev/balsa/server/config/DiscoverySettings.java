package dev.balsa.server.config;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Settings for how the members of a new cluster find each other if {@code --initial-cluster} does
 * not list them.
 */
public final class DiscoverySettings {

  private DiscoverySettings() {}

  public static final Setting<String> DISCOVERY_SRV =
      Setting.text(
          "discovery-srv",
          "DOMAIN",
          "Domain whose SRV records (_etcd-server-ssl._tcp, _etcd-server._tcp) list the"
              + " initial members.");

  public static final Setting<String> DISCOVERY_SRV_NAME =
      Setting.text(
          "discovery-srv-name",
          "SUFFIX",
          "Service name suffix, for several clusters in one domain: _etcd-server-SUFFIX._tcp.");

  /** The name server; empty for the machine's own configuration. */
  public static final Setting<String> DISCOVERY_DNS =
      Setting.text(
          "balsa-discovery-dns",
          "HOST:PORT",
          "DNS server for SRV lookups. Default: the system's resolvers.");

  /** Empty for none; read it through {@link #endpoints}. */
  public static final Setting<String> DISCOVERY_ENDPOINTS =
      Setting.text(
          "discovery-endpoints",
          "URL,...",
          "The discovery service: a running cluster in which new members register.");

  public static final Setting<String> DISCOVERY_TOKEN =
      Setting.text(
          "discovery-token",
          "TOKEN",
          "Name of the new cluster in the discovery service; also its cluster token.");

  public static final Setting<Duration> DISCOVERY_DIAL_TIMEOUT =
      Setting.of(
          "discovery-dial-timeout",
          ValueTypes.duration(),
          "2s",
          "Timeout for connecting to the discovery service.");

  public static final Setting<Duration> DISCOVERY_REQUEST_TIMEOUT =
      Setting.of(
          "discovery-request-timeout",
          ValueTypes.duration(),
          "5s",
          "Timeout for requests to the discovery service.");

  public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIME =
      Setting.of(
          "discovery-keepalive-time",
          ValueTypes.duration(),
          "2s",
          "Interval between keepalive pings to the discovery service.");

  public static final Setting<Duration> DISCOVERY_KEEPALIVE_TIMEOUT =
      Setting.of(
          "discovery-keepalive-timeout",
          ValueTypes.duration(),
          "6s",
          "Timeout for keepalive pings to the discovery service.");

  public static final Setting<Boolean> DISCOVERY_INSECURE_TRANSPORT =
      Setting.of(
          "discovery-insecure-transport",
          ValueTypes.bool(),
          "true",
          "Use plaintext for discovery endpoints that do not specify https.");

  public static final Setting<Boolean> DISCOVERY_INSECURE_SKIP_TLS_VERIFY =
      Setting.off(
          "discovery-insecure-skip-tls-verify",
          "UNSAFE: do not verify the discovery service's certificate. For tests only.");

  public static final Setting<String> DISCOVERY_CERT =
      Setting.text("discovery-cert", "FILE", "Client certificate for the discovery service (PEM).");

  public static final Setting<String> DISCOVERY_KEY =
      Setting.text("discovery-key", "FILE", "Private key for --discovery-cert (PEM).");

  public static final Setting<String> DISCOVERY_CACERT =
      Setting.text(
          "discovery-cacert", "FILE", "CA certificates for verifying the discovery service (PEM).");

  public static final Setting<String> DISCOVERY_USER =
      Setting.text("discovery-user", "NAME[:PASSWORD]", "User name for the discovery service.");

  public static final Setting<String> DISCOVERY_PASSWORD =
      Setting.text(
          "discovery-password",
          "PASSWORD",
          "Password for the discovery service, unless --discovery-user includes one.");

  public static final Setting<String> DISCOVERY_FALLBACK =
      Setting.of(
          "discovery-fallback",
          ValueTypes.oneOf("exit", "proxy"),
          "exit",
          "Only exit is supported.");

  static SettingGroup group() {
    return new SettingGroup(
        "Discovery",
        List.of(
            DISCOVERY_SRV,
            DISCOVERY_SRV_NAME,
            DISCOVERY_DNS,
            DISCOVERY_ENDPOINTS,
            DISCOVERY_TOKEN,
            DISCOVERY_DIAL_TIMEOUT,
            DISCOVERY_REQUEST_TIMEOUT,
            DISCOVERY_KEEPALIVE_TIME,
            DISCOVERY_KEEPALIVE_TIMEOUT,
            DISCOVERY_INSECURE_TRANSPORT,
            DISCOVERY_INSECURE_SKIP_TLS_VERIFY,
            DISCOVERY_CERT,
            DISCOVERY_KEY,
            DISCOVERY_CACERT,
            DISCOVERY_USER,
            DISCOVERY_PASSWORD,
            DISCOVERY_FALLBACK));
  }

  /** Returns the endpoints of the registry; empty if there is none. */
  public static List<String> endpoints(BalsaConfig config) {
    String text = config.get(DISCOVERY_ENDPOINTS);
    return text.isEmpty()
        ? List.of()
        : Arrays.stream(text.split(",", -1))
            .map(String::strip)
            .distinct()
            .collect(Collectors.toUnmodifiableList());
  }

  /** Whether the initial members are discovered rather than listed. */
  public static boolean isAskedFor(BalsaConfig config) {
    return !config.get(DISCOVERY_SRV).isEmpty() || !config.get(DISCOVERY_ENDPOINTS).isEmpty();
  }

  /**
   * Checks these settings against one another, with etcd's messages.
   *
   * @throws ConfigException at the first violation
   */
  static void check(BalsaConfig config) {
    if (config.get(DISCOVERY_FALLBACK).equals("proxy")) {
      throw new ConfigException(
          "v2 proxy is deprecated, and --discovery-fallback can't be configured as \"proxy\"");
    }
    boolean srv = !config.get(DISCOVERY_SRV).isEmpty();
    boolean registry = !config.get(DISCOVERY_ENDPOINTS).isEmpty();
    boolean listed =
        config.isGiven(ClusterSettings.INITIAL_CLUSTER)
            && !config.get(ClusterSettings.INITIAL_CLUSTER).isEmpty();
    if ((srv && registry) || (listed && (srv || registry))) {
      throw new ConfigException(
          "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
              + " \"discovery-endpoints\" or \"discovery-srv\"");
    }
    if (registry == config.get(DISCOVERY_TOKEN).isEmpty()) {
      throw new ConfigException("both --discovery-token and --discovery-endpoints must be set");
    }
    if (endpoints(config).contains("")) {
      throw new ConfigException("--discovery-endpoints must not contain empty endpoints");
    }
  }
}
