package dev.balsa.embedded;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import dev.balsa.server.platform.errors.StartException;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.Set;

/**
 * The peer URLs of an embedded observer. Unless the application sets them, they contain the address
 * from which this machine reaches the cluster, and a free port.
 *
 * @param listen where the observer listens
 * @param advertised where the other members find it
 */
record ObserverAddress(List<String> listen, List<String> advertised) {

  private static final String ANY_HOST = "0.0.0.0";
  private static final Set<String> ANY = Set.of(ANY_HOST, "[::]");

  ObserverAddress {
    listen = List.copyOf(listen);
    advertised = List.copyOf(advertised);
  }

  /**
   * Chooses the URLs.
   *
   * @param members the peer URLs of the cluster
   * @param former the observer's peer URLs at its last start; empty at the first start
   * @throws StartException if the members use TLS and the observer does not
   */
  static ObserverAddress of(BalsaConfig config, List<URI> members, List<String> former)
      throws IOException {
    boolean secure =
        !config.get(PeerTlsSettings.PEER_CERT_FILE).isEmpty()
            || config.get(PeerTlsSettings.PEER_AUTO_TLS);
    if (!secure && members.stream().allMatch(url -> url.getScheme().equals("https"))) {
      throw new StartException(
          "the cluster uses peer TLS: set the flags peer-cert-file, peer-key-file and"
              + " peer-trusted-ca-file");
    }
    boolean listens = config.isGiven(MemberSettings.LISTEN_PEER_URLS);
    List<URI> open = config.listenPeerUrls();
    if (config.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS)) {
      List<URI> advertiseUrls = config.initialAdvertisePeerUrls();
      return new ObserverAddress(
          (listens ? open : advertiseUrls)
              .stream().map(url -> listens ? url.toString() : at(url, ANY_HOST)).toList(),
          advertiseUrls.stream().map(URI::toString).toList());
    }
    InetAddress own = facing(members);
    String host =
        own instanceof Inet6Address
            ? "[" + own.getHostAddress().replaceFirst("%.*", "") + "]"
            : own.getHostAddress();
    if (listens) {
      return new ObserverAddress(
          open.stream().map(URI::toString).toList(),
          open.stream()
              .map(url -> ANY.contains(HostPort.of(url).host()) ? at(url, host) : url.toString())
              .toList());
    }
    String scheme = secure ? "https://" : "http://";
    List<String> url = List.of(scheme + host + ":" + freePort(own, former));
    return new ObserverAddress(url, url);
  }

  private static String at(URI url, String host) {
    return url.getScheme() + "://" + host + ":" + HostPort.of(url).port();
  }

  /** Returns the address of this machine from which it reaches the cluster. */
  private static InetAddress facing(List<URI> members) {
    for (URI member : members) {
      HostPort place = HostPort.of(member);
      try (DatagramSocket route = new DatagramSocket()) {
        // Sends nothing: the system only chooses the route.
        route.connect(new InetSocketAddress(place.host(), place.port()));
        if (!route.getLocalAddress().isAnyLocalAddress()) {
          return route.getLocalAddress();
        }
      } catch (IOException | RuntimeException e) {
        // Unresolved or unreachable: another member may do.
      }
    }
    return InetAddress.getLoopbackAddress();
  }

  /** Returns the former port if it is free, else any free one. */
  private static int freePort(InetAddress own, List<String> former) throws IOException {
    for (String url : former) {
      try (ServerSocket probe = new ServerSocket(HostPort.of(URI.create(url)).port(), 1, own)) {
        return probe.getLocalPort();
      } catch (IOException e) {
        // Another process has taken it.
      }
    }
    try (ServerSocket any = new ServerSocket(0, 1, own)) {
      return any.getLocalPort();
    }
  }
}
