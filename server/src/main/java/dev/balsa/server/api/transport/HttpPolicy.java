package dev.balsa.server.api.transport;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import java.util.Set;

/**
 * Access rules for HTTP requests on the client port.
 *
 * @param origins origins of web pages that may send requests ({@code --cors}); {@code *} for all
 * @param hosts host names accepted in requests without TLS ({@code --host-whitelist}), which
 *     prevents DNS rebinding by web pages; {@code *} or nothing for all
 * @param gateway whether the services are also available as JSON
 */
public record HttpPolicy(Set<String> origins, Set<String> hosts, boolean gateway) {

  private static final String ALL = "*";

  /** etcd's defaults: all origins and hosts, with the gateway. */
  public static final HttpPolicy DEFAULT = new HttpPolicy(Set.of(ALL), Set.of(ALL), true);

  public HttpPolicy {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  static HttpPolicy of(BalsaConfig config) {
    return new HttpPolicy(
        Set.copyOf(config.words(HttpSettings.CORS)),
        Set.copyOf(config.words(HttpSettings.HOST_WHITELIST)),
        config.get(HttpSettings.ENABLE_GRPC_GATEWAY));
  }

  /**
   * The value of {@code Access-Control-Allow-Origin} for a request from {@code origin}; null for
   * none.
   */
  String allowedOrigin(String origin) {
    if (origins.contains(ALL)) {
      return ALL;
    }
    return origin != null && origins.contains(origin) ? origin : null;
  }

  /**
   * Whether requests to this host are accepted.
   *
   * @param hostHeader the Host header, with or without a port; null if there is none
   */
  boolean allowsHost(String hostHeader) {
    return hosts.isEmpty() || hosts.contains(ALL) || hosts.contains(hostOf(hostHeader));
  }

  private static String hostOf(String header) {
    if (header == null) {
      return "";
    }
    boolean bracketed = header.startsWith("[");
    int colon = header.lastIndexOf(':');
    if (bracketed) {
      int end = header.indexOf(']');
      return end < 0 ? header : header.substring(1, end);
    }
    // More than one colon and no bracket: an IPv6 address without a port.
    return colon < 0 || header.indexOf(':') != colon ? header : header.substring(0, colon);
  }
}
