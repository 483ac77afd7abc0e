package dev.balsa.server.cluster.discovery;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Discovers the initial members through the SRV records of a domain. Blocks. Each instance is used
 * once.
 */
public final class SrvMembers {

  private static final Log LOG = Log.of(SrvMembers.class);

  private final SrvLookup lookup;
  private final String domain;
  private final String suffix;
  private final String ownName;

  /** This member's advertised URLs by their resolved addresses. */
  private final Map<InetSocketAddress, URI> own = new HashMap<>();

  /**
   * @param server host and port of the name server; empty for the machine's own configuration
   * @param service suffix of the service name; empty for none
   * @param ownName this member's name
   * @param advertised the peer URLs that this member advertises
   * @throws DiscoveryException if one of these URLs cannot be resolved
   */
  public SrvMembers(
      String server, String domain, String service, String ownName, List<URI> advertised)
      throws DiscoveryException {
    this.lookup = new SrvLookup(server);
    this.domain = domain;
    this.suffix = service.isEmpty() ? "" : "-" + service;
    this.ownName = ownName;
    for (URI url : advertised) {
      HostPort advertisedAt = HostPort.of(url);
      try {
        for (InetSocketAddress address : places(advertisedAt.host(), advertisedAt.port())) {
          own.put(address, url);
        }
      } catch (UnknownHostException e) {
        throw new DiscoveryException("lookup " + advertisedAt.host() + ": no such host", e);
      }
    }
  }

  /**
   * Returns all members in the form of {@code --initial-cluster}: this one with its name, the
   * others with numbers as names.
   *
   * @throws DiscoveryException in etcd's words, if there are none, or this member is not among them
   */
  public String find() throws IOException {
    List<String> found = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    addRecords("https", "etcd-server-ssl" + suffix, found, problems);
    addRecords("http", "etcd-server" + suffix, found, problems);
    if (found.isEmpty()) {
      throw new DiscoveryException(
          "error setting up initial cluster: " + String.join("; ", problems));
    }
    problems.forEach(each -> LOG.warn("failed to resolve during SRV discovery", "error", each));
    found.forEach(each -> LOG.info("got bootstrap from DNS for etcd-server", "node", each));
    if (found.stream().noneMatch(each -> each.startsWith(ownName + "="))) {
      throw new DiscoveryException(
          "error setting up initial cluster: cannot find local etcd member \""
              + ownName
              + "\" in SRV records");
    }
    return String.join(",", found);
  }

  /** Adds the members from the records of one service. */
  private void addRecords(
      String scheme, String service, List<String> found, List<String> problems) {
    List<SrvRecord> records;
    try {
      records = lookup.find("_" + service + "._tcp." + domain);
    } catch (DiscoveryException e) {
      problems.add("error querying DNS SRV records for _" + service + " " + e.getMessage());
      return;
    }
    for (SrvRecord record : records) {
      String url = scheme + "://" + record.host() + ":" + record.port();
      URI ownUrl;
      try {
        ownUrl = ownUrl(record);
      } catch (UnknownHostException e) {
        problems.add(
            "error querying DNS SRV records for _"
                + service
                + " lookup "
                + record.host()
                + ": no such host");
        continue;
      }
      if (ownUrl != null && !ownUrl.getScheme().equals(scheme)) {
        problems.add(
            "bootstrap at "
                + url
                + " from DNS for "
                + service
                + " has scheme mismatch with expected peer "
                + ownUrl);
        continue;
      }
      found.add((ownUrl == null ? numbered(found) : ownName) + "=" + url);
    }
  }

  /** Returns the first free number; this member's own name may be a number. */
  private String numbered(List<String> found) {
    int number = 0;
    while (isTaken(Integer.toString(number), found)) {
      number++;
    }
    return Integer.toString(number);
  }

  private boolean isTaken(String name, List<String> found) {
    return name.equals(ownName) || found.stream().anyMatch(each -> each.startsWith(name + "="));
  }

  /**
   * Returns this member's advertised URL that a record points to; null if it points to another
   * member.
   */
  private URI ownUrl(SrvRecord record) throws UnknownHostException {
    for (InetSocketAddress address : places(record.host(), record.port())) {
      URI url = own.get(address);
      if (url != null) {
        return url;
      }
    }
    return null;
  }

  private static List<InetSocketAddress> places(String host, int port) throws UnknownHostException {
    List<InetSocketAddress> places = new ArrayList<>();
    for (InetAddress address : InetAddress.getAllByName(host)) {
      places.add(new InetSocketAddress(address, port));
    }
    return places;
  }
}
