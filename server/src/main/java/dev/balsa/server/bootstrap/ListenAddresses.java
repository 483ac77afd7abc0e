package dev.balsa.server.bootstrap;

import dev.balsa.client.pem.FileErrors;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.env.SocketFiles;
import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Derives the listen addresses of a member from its URLs. */
final class ListenAddresses {

  private ListenAddresses() {}

  /** Returns the addresses for clients. */
  static List<Listener> forClients(BalsaConfig config) throws IOException {
    return listeners(config.listenClientUrls());
  }

  /** Returns the addresses that serve only metrics and health checks; none by default. */
  static List<Listener> forMonitoring(BalsaConfig config) throws IOException {
    return listeners(config.get(MonitoringSettings.LISTEN_METRICS_URLS));
  }

  /** Returns the addresses that serve only HTTP; empty if HTTP shares the client ports. */
  static List<Listener> forHttp(BalsaConfig config) throws IOException {
    return listeners(config.get(HttpSettings.LISTEN_CLIENT_HTTP_URLS));
  }

  /** Returns all addresses except those for peers. */
  static List<SocketAddress> allExceptPeers(BalsaConfig config) throws IOException {
    List<Listener> all = new ArrayList<>(forClients(config));
    all.addAll(forHttp(config));
    all.addAll(forMonitoring(config));
    return all.stream().map(Listener::address).toList();
  }

  /** An address that is listed both with and without TLS becomes one port for both. */
  private static List<Listener> listeners(List<URI> urls) throws IOException {
    Map<SocketAddress, Listener> merged = new LinkedHashMap<>();
    List<Listener> anyPort = new ArrayList<>();
    for (URI url : urls) {
      boolean secure = UrlList.isSecure(url);
      SocketAddress address = address(url);
      Listener listener = new Listener(address, !secure, secure);
      if (address instanceof InetSocketAddress tcp && tcp.getPort() == 0) {
        anyPort.add(listener);
      } else {
        merged.merge(address, listener, Listener::and);
      }
    }
    List<Listener> all = new ArrayList<>(merged.values());
    for (Listener each : merged.values()) {
      if (each.address() instanceof InetSocketAddress tcp && tcp.getAddress().isAnyLocalAddress()) {
        absorbLoopback(all, each, tcp.getPort());
      }
    }
    all.addAll(anyPort);
    return all;
  }

  /** No loopback address can be bound beside a wildcard, so that one's socket serves both. */
  private static void absorbLoopback(List<Listener> all, Listener wildcard, int port) {
    if (all.removeIf(
        each ->
            !each.secure()
                && each.address() instanceof InetSocketAddress tcp
                && tcp.getAddress().isLoopbackAddress()
                && tcp.getPort() == port)) {
      all.set(all.indexOf(wildcard), wildcard.withPlainOnLoopback());
    }
  }

  /** Returns the addresses for peers. */
  static List<SocketAddress> forPeers(BalsaConfig config) throws IOException {
    List<SocketAddress> all = new ArrayList<>(forPeers(config, false));
    all.addAll(forPeers(config, true));
    return all;
  }

  /**
   * Returns the addresses for peers, with or without TLS.
   *
   * @param secure whether to return those with TLS
   */
  static List<SocketAddress> forPeers(BalsaConfig config, boolean secure) throws IOException {
    Set<SocketAddress> addresses = new LinkedHashSet<>();
    for (URI url : config.listenPeerUrls()) {
      if (UrlList.isSecure(url) == secure) {
        addresses.add(address(url));
      }
    }
    return new ArrayList<>(addresses);
  }

  private static SocketAddress address(URI url) throws IOException {
    if (SocketFiles.isSocketUrl(url)) {
      return SocketFiles.of(url);
    }
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getByName(UrlList.hostOf(url)), url.getPort());
    if (!(address.getAddress() instanceof Inet6Address) || hasIpv6()) {
      return address;
    }
    if (!address.getAddress().isAnyLocalAddress()) {
      throw cannotListen(
          address,
          new IOException("IPv6 is disabled on this machine or in this JVM; use an IPv4 address"));
    }
    // As in Go, [::] stands for all addresses that the machine has.
    return new InetSocketAddress(InetAddress.getByAddress(new byte[4]), url.getPort());
  }

  private static boolean hasIpv6() throws IOException {
    try {
      ServerSocketChannel.open(StandardProtocolFamily.INET6).close();
      return true;
    } catch (UnsupportedOperationException disabled) {
      return false;
    }
  }

  /**
   * Checks that the addresses are free, before anything is written to disk.
   *
   * @throws IOException with the address in its message
   */
  static void requireFree(List<SocketAddress> addresses) throws IOException {
    for (SocketAddress address : addresses) {
      try {
        if (address instanceof UnixDomainSocketAddress file) {
          SocketFiles.requireFree(file);
        } else if (address instanceof InetSocketAddress tcp && tcp.getPort() != 0) {
          requireFree(tcp);
        }
      } catch (IOException e) {
        throw cannotListen(address, e);
      }
    }
  }

  private static void requireFree(InetSocketAddress address) throws IOException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
    }
  }

  /** Returns a {@link BindException}, after which an embedded member may try other ports. */
  static IOException cannotListen(SocketAddress address, IOException cause) {
    // gRPC only says "Failed to bind"; the system's reason is the innermost cause.
    String reason = cause.toString();
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each.getMessage() != null) {
        reason = each instanceof IOException io ? FileErrors.say(io) : each.getMessage();
      }
    }
    var failure = new BindException("cannot listen on " + format(address) + ": " + reason);
    failure.initCause(cause);
    return failure;
  }

  /** Formats an address as operators write it. */
  static String format(SocketAddress address) {
    return address instanceof InetSocketAddress tcp
        ? NetUtil.toSocketAddressString(NetUtil.toAddressString(tcp.getAddress()), tcp.getPort())
        : address.toString();
  }
}
