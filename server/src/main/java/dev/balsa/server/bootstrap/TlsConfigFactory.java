package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.tls.CipherSuites;
import dev.balsa.server.cluster.peer.PeerEncryption;
import dev.balsa.server.cluster.peer.PeerTls;
import dev.balsa.server.cluster.peer.SecretProbe;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.DerivedSettings;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.SecretRules;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.TlsSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.member.maintenance.MonitoredTls;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.PortCertificates;
import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.platform.tls.SelfSigned;
import dev.balsa.server.platform.tls.TlsClient;
import dev.balsa.server.platform.tls.TlsConfig;
import dev.balsa.server.platform.tls.TlsServer;
import dev.balsa.server.storage.directory.DirectoryEntry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Derives the TLS configuration of the ports from the settings. */
public final class TlsConfigFactory {

  private static final Log LOG = Log.of(TlsConfigFactory.class);

  private final BalsaConfig config;
  private final Clock clock;

  private TlsConfigFactory(BalsaConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
  }

  /**
   * Returns the TLS configuration for clients.
   *
   * @return null if there is no join secret, and no URL that uses certificates
   * @throws IOException if a file cannot be used
   */
  static TlsServer forClients(BalsaConfig config, Clock clock, Optional<SecretTls> secret)
      throws IOException {
    TlsConfigFactory factory = new TlsConfigFactory(config, clock);
    List<String> suites = factory.cipherSuites(); // reports an invalid name even if TLS is not used
    SecretRules.checkClients(config);
    if (JoinSettings.securesClients(config)) {
      return secret.orElseThrow().forClients();
    }
    List<URI> urls = config.allListenClientUrls();
    List<URI> all = new ArrayList<>(urls);
    all.addAll(config.get(MonitoringSettings.LISTEN_METRICS_URLS));
    if (all.stream().noneMatch(UrlList::isSecure)) {
      return null;
    }
    return TlsServer.open(factory.client(urls, suites));
  }

  /**
   * Returns the TLS configuration for connections between members.
   *
   * @throws IOException if a file cannot be used
   */
  public static PeerTls forPeers(BalsaConfig config, Clock clock, Optional<SecretTls> secret)
      throws IOException {
    Optional<PeerEncryption> encryption =
        secret.isEmpty() ? Optional.empty() : Optional.of(new PeerEncryption(secret.get()));
    // As in etcd: if members are found by DNS and trusted by the runtime's CAs, their certificates
    // must be valid for the domain.
    String serverName =
        config.get(PeerTlsSettings.PEER_TRUSTED_CA_FILE).isEmpty()
            ? config.get(DiscoverySettings.DISCOVERY_SRV)
            : "";
    // Unverified TLS gets here only with http URLs, and must not be used for calls either.
    if (SecretRules.hasUnverifiedPeerTls(config)
        || (config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
            && !config.get(PeerTlsSettings.PEER_AUTO_TLS))) {
      return new PeerTls(null, null, serverName, encryption);
    }
    TlsConfig tls = new TlsConfigFactory(config, clock).peer(config.listenPeerUrls());
    List<String> joinNames =
        JoinSettings.addresses(config).stream()
            .map(HostPort::host)
            .filter(host -> !UrlList.isAddress(host))
            .toList();
    return new PeerTls(
        TlsServer.open(tls, trustsClientsAsPeers(config, tls)),
        TlsClient.open(tls, joinNames),
        serverName,
        encryption);
  }

  /**
   * Whether an embedded member has one authority for both ports, and no setting that tells members
   * from clients. A server's flags keep the meaning that they have in etcd.
   */
  private static boolean trustsClientsAsPeers(BalsaConfig config, TlsConfig peers) {
    return config.get(DerivedSettings.EMBEDDED_MEMBERS) > 0
        && config
            .get(PeerTlsSettings.PEER_TRUSTED_CA_FILE)
            .equals(config.get(ClientTlsSettings.TRUSTED_CA_FILE))
        && peers.outgoing().equals(peers.server())
        && peers.commonNames().isEmpty()
        && peers.hostNames().isEmpty();
  }

  /**
   * The certificates that need monitoring: not those that the member has signed itself, nor those
   * of a peer port without a secure URL.
   *
   * @param clients null for none
   * @param peerPort null for none
   */
  static MonitoredTls monitored(
      BalsaConfig config, TlsServer clients, PeerPortOpener peerPort, Optional<SecretTls> secret) {
    Map<String, PortCertificates> byPort = new TreeMap<>();
    if (clients != null && !clients.config().selfSigned() && !clients.config().isOfSecret()) {
      byPort.put("client", new PortCertificates(clients, null));
    }
    PeerTls peers = peerPort == null ? PeerTls.NONE : peerPort.tls();
    boolean secure =
        Stream.concat(config.listenPeerUrls().stream(), config.initialAdvertisePeerUrls().stream())
            .anyMatch(UrlList::isSecure);
    if (!secure) {
      return new MonitoredTls(
          byPort, peers.secret().map(any -> new SecretProbe(peerPort.transport())), secret);
    } else if (peers.server() == null || peers.server().config().selfSigned()) {
      return new MonitoredTls(byPort, Optional.empty(), secret);
    }
    byPort.put("peer", new PortCertificates(peers.server(), peers.client()));
    return new MonitoredTls(byPort, Optional.of(peerPort.handshakeProbe()), secret);
  }

  private TlsConfig client(List<URI> urls, List<String> suites) throws IOException {
    boolean given = !config.get(ClientTlsSettings.CERT_FILE).isEmpty();
    if (given && config.get(ClientTlsSettings.AUTO_TLS)) {
      LOG.warn("ignoring client auto TLS since certs given");
    }
    TlsConfig.KeyFiles server =
        given
            ? files(ClientTlsSettings.CERT_FILE, ClientTlsSettings.KEY_FILE)
            : selfSigned("client", urls);
    return new TlsConfig(
        "client",
        server,
        server,
        path(ClientTlsSettings.TRUSTED_CA_FILE),
        given && config.get(ClientTlsSettings.CLIENT_CERT_AUTH),
        path(ClientTlsSettings.CLIENT_CRL_FILE),
        config.words(ClientTlsSettings.CLIENT_CERT_ALLOWED_CN),
        config.words(ClientTlsSettings.CLIENT_CERT_ALLOWED_HOSTNAME),
        false,
        versions(),
        suites,
        !given);
  }

  private TlsConfig peer(List<URI> urls) throws IOException {
    boolean given = !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty();
    if (given && config.get(PeerTlsSettings.PEER_AUTO_TLS)) {
      LOG.warn("ignoring peer auto TLS since certs given");
    }
    TlsConfig.KeyFiles server =
        given
            ? files(PeerTlsSettings.PEER_CERT_FILE, PeerTlsSettings.PEER_KEY_FILE)
            : selfSigned("peer", urls);
    boolean own = given && !config.get(PeerTlsSettings.PEER_CLIENT_CERT_FILE).isEmpty();
    return new TlsConfig(
        "peer",
        server,
        own
            ? files(PeerTlsSettings.PEER_CLIENT_CERT_FILE, PeerTlsSettings.PEER_CLIENT_KEY_FILE)
            : server,
        path(PeerTlsSettings.PEER_TRUSTED_CA_FILE),
        given && config.get(PeerTlsSettings.PEER_CLIENT_CERT_AUTH),
        path(PeerTlsSettings.PEER_CRL_FILE),
        config.words(PeerTlsSettings.PEER_CERT_ALLOWED_CN),
        config.words(PeerTlsSettings.PEER_CERT_ALLOWED_HOSTNAME),
        !config.get(PeerTlsSettings.PEER_SKIP_CLIENT_SAN_VERIFICATION),
        versions(),
        cipherSuites(),
        !given);
  }

  private TlsConfig.KeyFiles selfSigned(String endpoint, List<URI> urls) throws IOException {
    return SelfSigned.in(
        DirectoryEntry.FIXTURES.in(config.dataDir()).resolve(endpoint),
        urls.stream().flatMap(TlsConfigFactory::names).distinct().toList(),
        config.get(TlsSettings.SELF_SIGNED_CERT_VALIDITY),
        Instant.ofEpochMilli(clock.wallMillis()));
  }

  /**
   * Returns the names that clients may expect in the certificate; for a Unix socket, etcdctl uses
   * the file name.
   */
  private static Stream<String> names(URI url) {
    if (SocketFiles.isSocketUrl(url)) {
      return Stream.of("localhost", SocketFiles.of(url).getPath().getFileName().toString());
    }
    return Stream.ofNullable(UrlList.hostOf(url));
  }

  private TlsConfig.KeyFiles files(Setting<String> certificate, Setting<String> key) {
    return new TlsConfig.KeyFiles(path(certificate), path(key));
  }

  private Path path(Setting<String> setting) {
    String text = config.get(setting);
    return text.isEmpty() ? null : Path.of(text);
  }

  /** Returns the enabled TLS versions by their JDK names. */
  private List<String> versions() {
    String min = config.get(TlsSettings.TLS_MIN_VERSION);
    String max = config.get(TlsSettings.TLS_MAX_VERSION);
    List<String> versions = new ArrayList<>();
    if (!max.equals("TLS1.2")) {
      versions.add("TLSv1.3");
    }
    if (!min.equals("TLS1.3")) {
      versions.add("TLSv1.2");
    }
    return versions;
  }

  private List<String> cipherSuites() {
    try {
      return CipherSuites.ofGo(config.words(TlsSettings.CIPHER_SUITES));
    } catch (IllegalArgumentException e) {
      throw new ConfigException(e.getMessage());
    }
  }
}
