package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.logging.Log;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares lists of peer URLs. */
final class PeerUrls {

  private static final Log LOG = Log.of(PeerUrls.class);

  private PeerUrls() {}

  /**
   * Whether two lists contain the same URLs, or else URLs that resolve to the same addresses. May
   * query DNS.
   */
  static boolean same(List<String> one, List<String> other) {
    List<String> sorted = one.stream().sorted().toList();
    if (sorted.equals(other.stream().sorted().toList())) {
      return true;
    }
    if (one.size() != other.size()) {
      return false;
    }
    try {
      return resolved(one).equals(resolved(other));
    } catch (UnknownHostException e) {
      LOG.warn("cannot resolve a peer address", "error", e.getMessage());
      return false;
    }
  }

  private static Set<String> resolved(List<String> urls) throws UnknownHostException {
    TreeSet<String> resolved = new TreeSet<>();
    for (String text : urls) {
      URI url = URI.create(text);
      HostPort hostPort = HostPort.of(url);
      if (hostPort.host() == null || SocketFiles.isSocketUrl(url)) {
        resolved.add(text);
        continue;
      }
      String[] found =
          Arrays.stream(InetAddress.getAllByName(hostPort.host()))
              .map(InetAddress::getHostAddress)
              .sorted()
              .toArray(String[]::new);
      resolved.add(url.getScheme() + "://" + found[0] + ":" + hostPort.port());
    }
    return resolved;
  }
}
