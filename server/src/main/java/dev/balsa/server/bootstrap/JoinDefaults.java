package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.pem.PemFile;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.DerivedSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.wal.disk.FileDisk;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Derives the name and the URLs of a member with {@code --balsa-join} from the machine, so that the
 * same command works on all of them. Settings that are given stay as they are. May query DNS.
 *
 * <p>If only the peer port has certificates, and the member has no join secret, its default client
 * port is only on 127.0.0.1, because those certificates keep no client out.
 */
public final class JoinDefaults {

  private static final Log LOG = Log.of(JoinDefaults.class);

  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;

  private final BalsaConfig given;
  private final HostNetwork network;
  private final BalsaConfig.Builder derived;

  /** The host for listen URLs. */
  private String bindHost;

  /** The host for advertised URLs. */
  private String host;

  private Optional<LastAddress> chosen = Optional.empty();
  private int peerPort;
  private int clientPort = CLIENT_PORT;

  /** Why the address is only a guess; empty if it is not. */
  private String doubt = "";

  /**
   * The settings with the derived values.
   *
   * @param doubt why the address is only a guess, which other members must not learn; empty if it
   *     is not
   * @param address what to remember for the next start; empty if the settings name the address
   */
  record Result(BalsaConfig config, String doubt, Optional<LastAddress> address) {}

  private JoinDefaults(BalsaConfig given, HostNetwork network) {
    this.given = given;
    this.network = network;
    this.derived = given.toBuilder();
    this.peerPort = JoinSettings.peerPort(given);
  }

  /** Returns the settings with the derived values; unchanged without {@code --balsa-join}. */
  public static BalsaConfig apply(BalsaConfig config) throws IOException {
    return JoinSettings.isOn(config) ? derive(config, new SystemNetwork()).config() : config;
  }

  static Result derive(BalsaConfig config, HostNetwork network) throws IOException {
    JoinDefaults defaults = new JoinDefaults(config, network);
    BalsaConfig derived = defaults.derive();
    return new Result(derived, defaults.doubt, defaults.chosen);
  }

  private BalsaConfig derive() throws IOException {
    findHost();
    // The data must be found again when the host has another name.
    derived.set(MemberSettings.DATA_DIR, given.dataDir().toString());
    derived.set(
        JoinSettings.JOIN,
        JoinSettings.addresses(given).stream()
            .map(HostPort::toString)
            .collect(Collectors.joining(",")));
    if (!given.isGiven(MemberSettings.NAME)) {
      String base =
          UrlList.isLoopback(host)
              ? host
              : network.hostName().filter(name -> !UrlList.isLoopback(name)).orElse(host);
      derived.set(MemberSettings.NAME, peerPort == PEER_PORT ? base : base + "-" + peerPort);
    }
    String peerScheme = JoinSettings.usesTls(given) ? "https" : "http";
    derived.set(
        MemberSettings.LISTEN_PEER_URLS,
        given.isGiven(MemberSettings.LISTEN_PEER_URLS)
            ? current(given.listenPeerUrls())
            : List.of(url(peerScheme, bindHost, peerPort)));
    setDefault(
        ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, List.of(url(peerScheme, host, peerPort)));
    List<URI> clientUrls = clientUrls();
    derived.set(MemberSettings.LISTEN_CLIENT_URLS, clientUrls);
    setDefault(ClusterSettings.ADVERTISE_CLIENT_URLS, advertised(clientUrls));
    return derived.build();
  }

  private void findHost() throws IOException {
    if (given.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS)) {
      host = UrlList.hostOf(given.initialAdvertisePeerUrls().get(0));
      boolean own =
          host.equals("localhost")
              || (UrlList.isAddress(host) && network.isLocal(InetAddress.getByName(host)));
      bindHost = own ? host : "0.0.0.0";
      return;
    }
    LocalAddresses local =
        new LocalAddresses(
            network,
            JoinSettings.addresses(given),
            LastAddress.read(given),
            !MemberFiles.of(new FileDisk(), given).stores().isEmpty());
    boolean listens = given.isGiven(MemberSettings.LISTEN_PEER_URLS);
    InetAddress address =
        listens && !given.get(DerivedSettings.LISTEN_ADDRESS)
            ? InetAddress.getByName(UrlList.hostOf(given.listenPeerUrls().get(0)))
            : null;
    if (address == null || address.isAnyLocalAddress()) {
      LocalAddresses.Choice found = local.find(peerPort, listens);
      address = found.address().getAddress();
      doubt = found.doubt();
      if (found.address().getPort() != peerPort) {
        peerPort = found.address().getPort();
        clientPort = peerPort - 1;
      }
    }
    bindHost = NetUtil.toAddressString(address);
    String certificate = given.get(PeerTlsSettings.PEER_CERT_FILE);
    host =
        JoinSettings.usesTls(given) && !certificate.isEmpty()
            ? hostIn(certificate, local, address)
            : bindHost;
    chosen = Optional.of(new LastAddress(address, host));
  }

  private String hostIn(String file, LocalAddresses local, InetAddress address) throws IOException {
    Optional<String> name;
    try {
      name = local.nameIn(new PemFile(Path.of(file)).certificates().get(0), address);
    } catch (CertificateParsingException e) {
      throw new StartException("cannot read the names in " + file, e);
    }
    String problem =
        "the peer certificate is valid for neither %s, a name of it, nor a name in --balsa-join, so other members will reject it"
            .formatted(bindHost);
    if (name.isEmpty() && local.hasData()) {
      LOG.warn(problem + "; set --initial-advertise-peer-urls");
    } else if (name.isEmpty() && doubt.isEmpty()) {
      doubt = problem;
    }
    return name.orElse(bindHost);
  }

  /** Given listen URLs, with the present address where they have one that was derived earlier. */
  private List<URI> current(List<URI> urls) {
    if (!given.get(DerivedSettings.LISTEN_ADDRESS)) {
      return urls;
    }
    String earlier = UrlList.hostOf(given.listenPeerUrls().get(0));
    return urls.stream()
        .map(
            url ->
                earlier.equals(UrlList.hostOf(url))
                    ? url(url.getScheme(), bindHost, HostPort.of(url).port())
                    : url)
        .distinct()
        .toList();
  }

  private List<URI> clientUrls() {
    if (given.isGiven(MemberSettings.LISTEN_CLIENT_URLS)) {
      return current(given.listenClientUrls());
    }
    boolean tls =
        !given.get(ClientTlsSettings.CERT_FILE).isEmpty()
            || given.get(ClientTlsSettings.AUTO_TLS)
            || JoinSettings.requiresSecret(given);
    String scheme = tls ? "https" : "http";
    int port = clientPort;
    if (given.isGiven(ClusterSettings.ADVERTISE_CLIENT_URLS)
        && !given.advertiseClientUrls().isEmpty()) {
      port = Math.max(0, HostPort.of(given.advertiseClientUrls().get(0)).port());
    }
    if (UrlList.isLoopback(bindHost)) {
      return List.of(url(scheme, bindHost, port));
    }
    URI local = url(scheme, "127.0.0.1", port);
    if (!tls && !given.get(JoinSettings.INSECURE) && JoinSettings.usesTls(given)) {
      return List.of(local); // certificates for members keep no client out
    }
    URI remote = url(scheme, bindHost, port);
    return UrlList.isWildcard(bindHost) ? List.of(remote) : List.of(remote, local);
  }

  /** The listen URLs as other machines can use them. */
  private List<URI> advertised(List<URI> listened) {
    List<URI> all = new ArrayList<>();
    for (URI url : listened) {
      String at = SocketFiles.isSocketUrl(url) ? "" : UrlList.hostOf(url);
      boolean replaced = UrlList.isWildcard(at) || at.equals(bindHost);
      all.add(replaced ? url(url.getScheme(), host, HostPort.of(url).port()) : url);
    }
    List<URI> remote = all.stream().filter(UrlList::isRemote).toList();
    return (remote.isEmpty() ? all : remote).stream().distinct().toList();
  }

  private void setDefault(Setting<List<URI>> setting, List<URI> urls) {
    if (!given.isGiven(setting)) {
      derived.set(setting, urls);
    }
  }

  private static URI url(String scheme, String host, int port) {
    return URI.create(scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
  }
}
