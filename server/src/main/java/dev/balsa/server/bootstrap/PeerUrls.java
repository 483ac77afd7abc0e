package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares lists of peer URLs. */
final class PeerUrls {

  private static final Log LOG = Log.of(PeerUrls.class);

  /**
   * Which of its addresses a name stands for: the lowest, which does not depend on the name server,
   * or as in etcd the first, of either family. Not any, because one name may list all members.
   */
  private static final List<Comparator<InetAddress>> ORDERS =
      List.of(
          Comparator.comparing(InetAddress::getHostAddress),
          Comparator.comparing(address -> address instanceof Inet6Address),
          Comparator.comparing(address -> address instanceof Inet4Address));

  /** Resolves a host name. */
  @FunctionalInterface
  interface Resolver {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private PeerUrls() {}

  /**
   * Whether two lists contain the same URLs, or else URLs that resolve to the same addresses. May
   * query DNS.
   */
  static boolean same(List<String> one, List<String> other) {
    return same(one, other, InetAddress::getAllByName);
  }

  static boolean same(List<String> one, List<String> other, Resolver resolver) {
    List<String> sorted = one.stream().sorted().toList();
    if (sorted.equals(other.stream().sorted().toList())) {
      return true;
    }
    if (one.size() != other.size()) {
      return false;
    }
    try {
      for (Comparator<InetAddress> order : ORDERS) {
        if (resolved(one, resolver, order).equals(resolved(other, resolver, order))) {
          return true;
        }
      }
      return false;
    } catch (UnknownHostException e) {
      LOG.warn("cannot resolve a peer address", "error", e.getMessage());
      return false;
    }
  }

  private static Set<String> resolved(
      List<String> urls, Resolver resolver, Comparator<InetAddress> order)
      throws UnknownHostException {
    TreeSet<String> resolved = new TreeSet<>();
    for (String text : urls) {
      URI url = URI.create(text);
      HostPort hostPort = HostPort.of(url);
      if (hostPort.host() == null || SocketFiles.isSocketUrl(url)) {
        resolved.add(text);
        continue;
      }
      InetAddress found = Collections.min(List.of(resolver.addresses(hostPort.host())), order);
      resolved.add(url.getScheme() + "://" + found.getHostAddress() + ":" + hostPort.port());
    }
    return resolved;
  }
}
