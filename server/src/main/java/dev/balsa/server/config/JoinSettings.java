package dev.balsa.server.config;

import dev.balsa.client.dns.HostPort;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Settings of a cluster that manages its own membership. */
public final class JoinSettings {

  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:https?://)?([\\w.-]+|\\[[0-9a-f:.]+\\])(?::([0-9]{1,5}))?/?");
  private static final Pattern BARE_IPV6 = Pattern.compile("(?i)[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*");

  private JoinSettings() {}

  /** Empty for off; read it through {@link #addresses}. */
  public static final Setting<String> JOIN =
      Setting.text(
          "balsa-join",
          "HOST[:PORT],...",
          "Let the cluster manage its own membership. Members look for each other at these"
              + " addresses or DNS names, by default on this member's peer port.");

  public static final Setting<Long> VOTERS =
      Setting.of(
          "balsa-voters",
          ValueTypes.number("N", 1, 9),
          "3",
          "Number of voters; other members are observers. It can raise the number that the cluster has stored, unless you have run set-voters, but never lowers it.");

  /** 0 for the number of voters. */
  public static final Setting<Long> FOUNDERS =
      Setting.of(
          "balsa-founders",
          ValueTypes.number("N", 0, 100),
          "0",
          "How many empty members must answer before a cluster is founded; 0"
              + " means --balsa-voters.");

  public static final Setting<Duration> VOTER_TIMEOUT =
      Setting.of(
          "balsa-voter-timeout",
          ValueTypes.duration(),
          "30s",
          "Time that a voter may be unreachable or unhealthy before an observer takes its vote.");

  public static final Setting<String> SECRET_FILE =
      Setting.text(
          "balsa-join-secret-file",
          "FILE",
          "File with a secret from openssl rand -hex 32 that members and clients share. It"
              + " authenticates them and encrypts their traffic. Each line is blank, a # comment, or a"
              + " secret of at least 32 characters of hex, base64 or base64url.");

  public static final Setting<String> SECRET =
      Setting.text(
          "balsa-join-secret",
          "SECRET",
          "The join secret itself. Other users can see flags: prefer the variable or the file.");

  public static final Setting<Boolean> INSECURE =
      Setting.off(
          "balsa-insecure",
          "Serve members and clients that have no join secret. Anyone who can reach a port can then"
              + " read and change all data.");

  public static final Setting<Boolean> BOOTSTRAP =
      Setting.of(
          "balsa-bootstrap",
          ValueTypes.bool(),
          "true",
          "Whether this member may found a cluster, or only join one.");

  public static final Setting<Boolean> EPHEMERAL =
      Setting.off(
          "balsa-ephemeral",
          "The data of this member end with its process, so it leaves the cluster when it stops.");

  static SettingGroup group() {
    return new SettingGroup(
        "Self-managing cluster",
        List.of(
            JOIN,
            VOTERS,
            FOUNDERS,
            VOTER_TIMEOUT,
            SECRET_FILE,
            SECRET,
            INSECURE,
            BOOTSTRAP,
            EPHEMERAL));
  }

  /** Whether the member takes part in a self-managing cluster. */
  public static boolean isOn(BalsaConfig config) {
    return !config.get(JOIN).isBlank();
  }

  /** Whether the member has a join secret, in a file or as a value. */
  public static boolean hasSecret(BalsaConfig config) {
    return !config.get(SECRET_FILE).isEmpty() || !config.get(SECRET).isEmpty();
  }

  /** Whether callers need the secret, except at plain URLs on loopback and at Unix sockets. */
  public static boolean requiresSecret(BalsaConfig config) {
    return hasSecret(config) && !config.get(INSECURE);
  }

  /** Whether the TLS of the client ports comes from the join secret, for lack of a certificate. */
  public static boolean securesClients(BalsaConfig config) {
    return hasSecret(config)
        && config.get(ClientTlsSettings.CERT_FILE).isEmpty()
        && !config.get(ClientTlsSettings.AUTO_TLS);
  }

  /** Returns the join list, each entry once and with a port; empty if it is off. */
  public static List<HostPort> addresses(BalsaConfig config) {
    return config.words(JOIN).stream()
        .map(text -> parse(text, peerPort(config)))
        .distinct()
        .toList();
  }

  /** Returns the port of the peer URL that is given, or else the default one. */
  public static int peerPort(BalsaConfig config) {
    return HostPort.of(peerUrl(config)).port();
  }

  /** Whether members call each other with TLS: as the peer URLs say, or else the certificates. */
  public static boolean usesTls(BalsaConfig config) {
    if (config.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS)
        || config.isGiven(MemberSettings.LISTEN_PEER_URLS)) {
      return UrlList.isSecure(peerUrl(config));
    }
    return !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
        || config.get(PeerTlsSettings.PEER_AUTO_TLS);
  }

  private static URI peerUrl(BalsaConfig config) {
    return config.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS)
            || config.listenPeerUrls().isEmpty()
        ? config.initialAdvertisePeerUrls().get(0)
        : config.listenPeerUrls().get(0);
  }

  private static HostPort parse(String text, int defaultPort) {
    Matcher address = ADDRESS.matcher(BARE_IPV6.matcher(text).matches() ? "[" + text + "]" : text);
    if (address.matches()) {
      int port = address.group(2) == null ? defaultPort : Integer.parseInt(address.group(2));
      if (port > 0 && port <= 65_535) {
        return new HostPort(address.group(1), port);
      }
    }
    throw new ConfigException(
        "--balsa-join: \"" + text + "\" is not an address such as balsa.internal or 10.0.0.1:2380");
  }

  /**
   * Checks these settings against the others.
   *
   * @return warnings about settings that are allowed but doubtful
   * @throws ConfigException at the first violation
   */
  static List<String> check(BalsaConfig config) {
    if (!config.get(SECRET_FILE).isEmpty() && !config.get(SECRET).isEmpty()) {
      throw new ConfigException(
          "the join secret is given twice: remove " + SECRET.variable() + " or " + SECRET_FILE);
    }
    if (!isOn(config)) {
      return List.of();
    }
    if (DiscoverySettings.isAskedFor(config)) {
      throw new ConfigException(
          "--balsa-join finds the members by itself: remove --discovery-srv and"
              + " --discovery-endpoints");
    }
    if (config.get(ClusterSettings.OBSERVER)) {
      throw new ConfigException(
          "--balsa-observer contradicts --balsa-join, with which the cluster decides who votes and"
              + " all other members are observers: remove one of them");
    }
    if (peerUrl(config).getScheme().startsWith("unix") || peerPort(config) == 0) {
      throw new ConfigException(
          "--balsa-join needs a peer URL with a host and a fixed port, not " + peerUrl(config));
    }
    if (addresses(config).isEmpty()) {
      throw new ConfigException("--balsa-join must have at least one address");
    }
    if (!usesTls(config) && config.words(JOIN).stream().anyMatch(at -> at.startsWith("https:"))) {
      throw new ConfigException(
          "--balsa-join has an https address, but this member's peer URL has no TLS: set"
              + " --peer-cert-file and --peer-key-file, and use https in the peer URLs");
    }
    if (voterTimeout(config).compareTo(config.electionTimeout()) < 0) {
      throw new ConfigException(
          "--balsa-voter-timeout must be at least the election timeout of "
              + config.electionTimeout().toMillis()
              + "ms");
    }
    long voters = config.get(VOTERS);
    return voters % 2 == 0
        ? List.of(
            "--balsa-voters=%d survives no more failures than %d; use an odd number"
                .formatted(voters, voters - 1))
        : List.of();
  }

  /** The voter timeout in force. Unless it is given, it is at least the election timeout. */
  public static Duration voterTimeout(BalsaConfig config) {
    Duration timeout = config.get(VOTER_TIMEOUT);
    return config.isGiven(VOTER_TIMEOUT) || timeout.compareTo(config.electionTimeout()) >= 0
        ? timeout
        : config.electionTimeout();
  }

  /** Whether the member may take part in founding a cluster. */
  public static boolean mayFound(BalsaConfig config) {
    return config.get(BOOTSTRAP) && config.get(ClusterSettings.INITIAL_CLUSTER_STATE).equals("new");
  }
}
