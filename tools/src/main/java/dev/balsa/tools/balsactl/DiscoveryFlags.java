package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import dev.balsa.server.cluster.discovery.DiscoveryException;
import dev.balsa.server.cluster.discovery.SrvEndpoints;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The global flags that find the servers through DNS. */
final class DiscoveryFlags {

  @Option(
      names = {"-d", "--discovery-srv"},
      paramLabel = "DOMAIN",
      scope = ScopeType.INHERIT,
      description = "Find the endpoints through the SRV records of this domain.")
  private String domain;

  @Option(
      names = "--discovery-srv-name",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "Suffix of the service name in these records.")
  private String service = "";

  @Option(
      names = "--insecure-discovery",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      scope = ScopeType.INHERIT,
      description =
          "Also use endpoints without TLS, and certificates for other names than the domain"
              + " (default: ${DEFAULT-VALUE}).")
  private boolean insecure = true;

  boolean isUsed() {
    return domain != null && !domain.isEmpty();
  }

  /** Finds the endpoints; blocks. */
  List<String> endpoints() {
    try {
      List<String> found = new SrvEndpoints("").find(domain, service);
      return insecure ? found : found.stream().filter(each -> each.startsWith("https:")).toList();
    } catch (DiscoveryException e) {
      throw new UserError(UserError.FAILED, e.getMessage());
    }
  }

  void into(BalsaClient.Builder builder) {
    if (isUsed() && !insecure) {
      builder.authority(domain);
    }
  }
}
