package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.FreshDns;
import dev.balsa.server.platform.dns.ReverseNames;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The network of this machine. May query DNS. */
final class SystemNetwork implements HostNetwork {

  /** Linux's IPv4 routes, one on each line: the interface, then the destination. */
  private static final Path ROUTES = Path.of("/proc/net/route");

  private final FreshDns dns = new FreshDns();

  @Override
  public List<InterfaceAddress> addresses() throws IOException {
    List<String> routes = Files.isReadable(ROUTES) ? Files.readAllLines(ROUTES) : List.of();
    List<InterfaceAddress> all = new ArrayList<>();
    for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
      if (each.isUp()) {
        String name = each.getName();
        boolean isDefault = routes.stream().anyMatch(line -> line.startsWith(name + "\t00000000"));
        each.inetAddresses()
            .forEach(address -> all.add(new InterfaceAddress(name, address, isDefault)));
      }
    }
    return all;
  }

  @Override
  public boolean isLocal(InetAddress address) throws SocketException {
    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
  }

  @Override
  public boolean isFree(InetSocketAddress address) {
    try {
      ListenAddresses.requireFree(List.of(address));
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }

  /** Asks the routing table; connecting a datagram socket sends nothing. */
  @Override
  public Optional<InetAddress> sourceFor(InetSocketAddress remote) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(remote);
      return Optional.of(socket.getLocalAddress()).filter(each -> !each.isAnyLocalAddress());
    } catch (SocketException noRoute) {
      return Optional.empty();
    }
  }

  @Override
  public List<InetAddress> resolve(String host) {
    try {
      return List.of(dns.addresses(host));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  @Override
  public List<String> reverseLookup(InetAddress address) {
    return ReverseNames.ofSystem().of(address);
  }

  @Override
  public Optional<String> hostName() {
    try {
      return Optional.of(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      return Optional.ofNullable(System.getenv("HOSTNAME")).or(SystemNetwork::kernelHostName);
    }
  }

  /** Java tells the name only if it resolves, and a member's name must not depend on that. */
  private static Optional<String> kernelHostName() {
    try {
      return Optional.of(Files.readString(Path.of("/proc/sys/kernel/hostname")).strip());
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
