package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.env.SocketFiles;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Derives the name and the URLs of a member with {@code --balsa-join} from the machine, so that the
 * same command works on all of them. Settings that are given stay as they are. May query DNS.
 */
public final class JoinDefaults {

  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;

  private final BalsaConfig given;
  private final BalsaConfig.Builder derived;

  /** The host for listen URLs. */
  private String bindHost;

  /** The host for advertised URLs. */
  private String host;

  private int peerPort;
  private int clientPort = CLIENT_PORT;

  private JoinDefaults(BalsaConfig given) {
    this.given = given;
    this.derived = given.toBuilder();
    this.peerPort = JoinSettings.peerPort(given);
  }

  /** Returns the settings with the derived values; unchanged without {@code --balsa-join}. */
  public static BalsaConfig apply(BalsaConfig config) throws IOException {
    return JoinSettings.isOn(config) ? new JoinDefaults(config).derive() : config;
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
      String base = isLoopback(host) ? host : LocalAddresses.hostName().orElse(host);
      derived.set(MemberSettings.NAME, peerPort == PEER_PORT ? base : base + "-" + peerPort);
    }
    String peerScheme = JoinSettings.usesTls(given) ? "https" : "http";
    setDefault(MemberSettings.LISTEN_PEER_URLS, List.of(url(peerScheme, bindHost, peerPort)));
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
          isLoopback(host)
              || (HostNames.isLiteral(host) && LocalAddresses.isLocal(InetAddress.getByName(host)));
      bindHost = own ? host : "0.0.0.0";
      return;
    }
    boolean listens = given.isGiven(MemberSettings.LISTEN_PEER_URLS);
    InetAddress address =
        listens ? InetAddress.getByName(UrlList.hostOf(given.listenPeerUrls().get(0))) : null;
    if (address == null || address.isAnyLocalAddress()) {
      InetSocketAddress found =
          LocalAddresses.find(JoinSettings.addresses(given), peerPort, listens);
      address = found.getAddress();
      if (found.getPort() != peerPort) {
        peerPort = found.getPort();
        clientPort = peerPort - 1;
      }
    }
    bindHost = NetUtil.toAddressString(address);
    String certificate = given.get(PeerTlsSettings.PEER_CERT_FILE);
    host =
        JoinSettings.usesTls(given) && !certificate.isEmpty()
            ? LocalAddresses.nameIn(certificate, address, JoinSettings.addresses(given))
            : bindHost;
  }

  private List<URI> clientUrls() {
    if (given.isGiven(MemberSettings.LISTEN_CLIENT_URLS)) {
      return given.listenClientUrls();
    }
    boolean tls =
        !given.get(ClientTlsSettings.CERT_FILE).isEmpty() || given.get(ClientTlsSettings.AUTO_TLS);
    String scheme = tls ? "https" : "http";
    int port = clientPort;
    if (given.isGiven(ClusterSettings.ADVERTISE_CLIENT_URLS)
        && !given.advertiseClientUrls().isEmpty()) {
      port = Math.max(0, HostPort.of(given.advertiseClientUrls().get(0)).port());
    }
    List<URI> urls = new ArrayList<>(List.of(url(scheme, bindHost, port)));
    if (!isLoopback(bindHost) && !isWildcard(bindHost)) {
      urls.add(url(scheme, "127.0.0.1", port));
    }
    return urls;
  }

  /** The listen URLs as other machines can use them. */
  private List<URI> advertised(List<URI> listened) {
    List<URI> all = new ArrayList<>();
    for (URI url : listened) {
      String at = SocketFiles.isSocketUrl(url) ? "" : UrlList.hostOf(url);
      boolean replaced = isWildcard(at) || at.equals(bindHost);
      all.add(replaced ? url(url.getScheme(), host, HostPort.of(url).port()) : url);
    }
    List<URI> remote =
        all.stream()
            .filter(url -> !SocketFiles.isSocketUrl(url) && !isLoopback(UrlList.hostOf(url)))
            .toList();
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

  private static boolean isLoopback(String host) {
    return host.equals("localhost")
        || host.equals("::1")
        || (host.startsWith("127.") && HostNames.isLiteral(host));
  }

  private static boolean isWildcard(String host) {
    return host.equals("0.0.0.0") || host.equals("::");
  }
}
