package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.pem.PemFile;
import dev.balsa.client.tls.HostNames;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds the address and the name under which other members reach this machine. May query DNS. */
final class LocalAddresses {

  private static final Log LOG = Log.of(LocalAddresses.class);

  private LocalAddresses() {}

  /**
   * Returns the local address that the join list names; else the one from which the machine reaches
   * the list; else, while no name resolves, the machine's own.
   *
   * @param portIsFixed if not, an entry of the list also decides the port
   */
  static InetSocketAddress find(List<HostPort> joinList, int port, boolean portIsFixed)
      throws IOException {
    List<InetSocketAddress> all = new ArrayList<>();
    boolean complete = true;
    for (HostPort entry : joinList) {
      List<InetAddress> addresses = resolve(entry.host());
      addresses.forEach(address -> all.add(new InetSocketAddress(address, entry.port())));
      complete &= !addresses.isEmpty();
    }
    // A host's own name often resolves to a loopback address, which others cannot use.
    if (!complete || all.stream().anyMatch(each -> !each.getAddress().isLoopbackAddress())) {
      all.removeIf(
          each ->
              each.getAddress().isLoopbackAddress()
                  && joinList.stream().noneMatch(entry -> entry.host().startsWith("127.")));
    }
    all.sort(Comparator.comparing(each -> each.getAddress() instanceof Inet6Address));
    List<InetSocketAddress> named = new ArrayList<>();
    for (InetSocketAddress each : all) {
      if (isLocal(each.getAddress()) && (!portIsFixed || each.getPort() == port)) {
        named.add(each);
      }
    }
    if (!named.isEmpty()) { // several members on one machine take one entry each
      return named.stream().filter(LocalAddresses::isFree).findFirst().orElse(named.get(0));
    }
    Optional<InetAddress> source =
        all.stream().flatMap(each -> sourceFor(each).stream()).findFirst();
    return new InetSocketAddress(source.isPresent() ? source.get() : ownAddress(), port);
  }

  static boolean isLocal(InetAddress address) throws SocketException {
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }

  private static boolean isFree(InetSocketAddress address) {
    try {
      ListenAddresses.requireFree(List.of(address));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Asks the routing table; connecting a datagram socket sends nothing. */
  private static Optional<InetAddress> sourceFor(InetSocketAddress remote) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(remote);
      return Optional.of(socket.getLocalAddress()).filter(each -> !each.isAnyLocalAddress());
    } catch (SocketException noRoute) {
      return Optional.empty();
    }
  }

  private static InetAddress ownAddress() throws IOException {
    List<InetAddress> candidates = new ArrayList<>();
    hostName().ifPresent(name -> candidates.addAll(resolve(name)));
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (each.isUp()) {
        candidates.addAll(each.inetAddresses().toList());
      }
    }
    candidates.sort(Comparator.comparing(each -> each instanceof Inet6Address));
    for (InetAddress each : candidates) {
      if (!each.isLoopbackAddress() && !each.isLinkLocalAddress() && isLocal(each)) {
        return each;
      }
    }
    throw new StartException(
        "cannot tell this member's address: --balsa-join leads to no address, and the machine has"
            + " none; set --listen-peer-urls");
  }

  /** Returns the name of this host; empty if the machine cannot resolve it. */
  static Optional<String> hostName() {
    try {
      return Optional.of(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      return Optional.ofNullable(System.getenv("HOSTNAME"));
    }
  }

  /**
   * Returns the address itself if the certificate is valid for it, or else a name of it for which
   * the certificate is valid.
   */
  static String nameIn(String certificateFile, InetAddress address, List<HostPort> joinList)
      throws IOException {
    X509Certificate certificate = new PemFile(Path.of(certificateFile)).certificates().get(0);
    String ip = NetUtil.toAddressString(address);
    try {
      if (HostNames.matches(certificate, ip)) {
        return ip;
      }
      List<String> names = new ArrayList<>();
      String label = hostName().orElse("").split("\\.", -1)[0];
      HostNames.dnsNames(certificate).forEach(name -> names.add(name.replace("*", label)));
      joinList.forEach(entry -> names.add(entry.host()));
      names.add(address.getCanonicalHostName());
      if (joinList.size() == 1) { // it stands for all members, even if only this one is up yet
        names.removeIf(joinList.get(0).host()::equalsIgnoreCase);
      }
      List<String> unresolved = new ArrayList<>();
      for (String name : names) {
        List<InetAddress> found = HostNames.matches(certificate, name) ? resolve(name) : null;
        if (found != null && isOnly(address, found)) {
          return name;
        } else if (found != null && found.isEmpty() && name.startsWith(label + ".")) {
          unresolved.add(name); // DNS learns of a new pod a little later
        }
      }
      if (!unresolved.isEmpty()) {
        return unresolved.get(0);
      }
    } catch (CertificateParsingException e) {
      throw new StartException("cannot read the names in " + certificateFile, e);
    }
    LOG.warn(
        "the peer certificate names neither this member's address nor a name of it, so other"
            + " members will reject it; set --initial-advertise-peer-urls",
        "address",
        ip);
    return ip;
  }

  private static boolean isOnly(InetAddress address, List<InetAddress> found) {
    return found.contains(address)
        && found.stream().filter(each -> each.getClass() == address.getClass()).count() == 1;
  }

  private static List<InetAddress> resolve(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}
