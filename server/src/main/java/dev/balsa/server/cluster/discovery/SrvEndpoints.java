package dev.balsa.server.cluster.discovery;

import java.util.ArrayList;
import java.util.List;

/** Finds the endpoints for clients through the SRV records of a domain. Blocks. */
public final class SrvEndpoints {

  private final SrvLookup lookup;

  /**
   * @param server host and port of the name server; empty for the machine's own configuration
   */
  public SrvEndpoints(String server) {
    this.lookup = new SrvLookup(server);
  }

  /**
   * Returns the URLs of all endpoints, those with TLS first.
   *
   * @param service suffix of the service name; empty for none
   * @throws DiscoveryException if there are none, or no name server answers
   */
  public List<String> find(String domain, String service) throws DiscoveryException {
    String suffix = (service.isEmpty() ? "" : "-" + service) + "._tcp." + domain;
    List<String> found = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    addRecords("https", "_etcd-client-ssl" + suffix, found, problems);
    addRecords("http", "_etcd-client" + suffix, found, problems);
    if (found.isEmpty()) {
      throw new DiscoveryException("dns lookup errors: " + String.join(" and ", problems));
    }
    return found;
  }

  private void addRecords(String scheme, String name, List<String> found, List<String> problems) {
    try {
      for (SrvRecord record : lookup.find(name)) {
        found.add(scheme + "://" + record.host() + ":" + record.port());
      }
    } catch (DiscoveryException e) {
      problems.add(e.getMessage());
    }
  }
}
