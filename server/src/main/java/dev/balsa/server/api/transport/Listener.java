package dev.balsa.server.api.transport;

import dev.balsa.server.platform.tls.TlsServer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;

/**
 * One address to listen on.
 *
 * @param address {@link InetSocketAddress}, with port 0 for any free port, or {@link
 *     UnixDomainSocketAddress}
 * @param plain whether connections without TLS are served
 * @param secure whether connections with TLS are served
 * @param plainOnLoopback whether those without TLS are served if they are made to a loopback
 *     address
 */
public record Listener(
    SocketAddress address, boolean plain, boolean secure, boolean plainOnLoopback) {

  /** Treats all connections alike. */
  public Listener(SocketAddress address, boolean plain, boolean secure) {
    this(address, plain, secure, false);
  }

  /** Returns a listener that also serves this machine's programs without TLS. */
  public Listener withPlainOnLoopback() {
    return new Listener(address, plain, secure, true);
  }

  /** Whether a connection to this address of the machine may do without TLS. */
  boolean servesPlain(SocketAddress local) {
    return plain || (plainOnLoopback && isLoopback(local));
  }

  static boolean isLoopback(SocketAddress local) {
    return local instanceof InetSocketAddress tcp && tcp.getAddress().isLoopbackAddress();
  }

  /**
   * Returns the TLS to serve; null for none. Clients with the join secret use TLS at every address.
   *
   * @param tls null if the member has none
   */
  TlsServer offered(TlsServer tls) {
    return secure || (tls != null && tls.config().isOfSecret()) ? tls : null;
  }

  /** Without TLS. */
  public static Listener plain(InetSocketAddress address) {
    return new Listener(address, true, false);
  }

  /** Combines two listeners on the same address, which then serves the connections of both. */
  public Listener and(Listener other) {
    return new Listener(address, plain || other.plain, secure || other.secure);
  }

  /** Whether both can be served by one gRPC server. */
  boolean isLike(Listener other) {
    return plain == other.plain
        && secure == other.secure
        && plainOnLoopback == other.plainOnLoopback
        && isUnix() == other.isUnix();
  }

  /** The addresses of some listeners. */
  static List<SocketAddress> addresses(List<Listener> listeners) {
    return listeners.stream().map(Listener::address).toList();
  }

  boolean isUnix() {
    return address instanceof UnixDomainSocketAddress;
  }

  /** The URL for clients, with the actual port. */
  String endpoint(SocketAddress open) {
    if (open instanceof InetSocketAddress tcp) {
      String host = tcp.getAddress().getHostAddress();
      return (secure ? "https://" : "http://")
          + (host.indexOf(':') >= 0 ? "[" + host + "]" : host)
          + ":"
          + tcp.getPort();
    }
    return (secure ? "unixs://" : "unix://") + open;
  }
}
