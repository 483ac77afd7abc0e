package dev.balsa.server.cluster.discovery;

import dev.balsa.server.platform.tls.TlsClient;
import java.time.Duration;
import java.util.List;

/**
 * The connection settings of the registry.
 *
 * @param endpoints {@code http://host:port}, {@code https://host:port} or {@code host:port}; tried
 *     one after another
 * @param token the name of the new cluster in the registry
 * @param tls for endpoints with the scheme https, and for those without a scheme if {@code secure}
 * @param secure whether to use TLS for endpoints without a scheme
 * @param user empty for no authentication
 */
public record RegistryConfig(
    List<String> endpoints,
    String token,
    Duration dialTimeout,
    Duration requestTimeout,
    Duration keepAliveTime,
    Duration keepAliveTimeout,
    TlsClient tls,
    boolean secure,
    String user,
    String password) {

  public RegistryConfig {
    endpoints = List.copyOf(endpoints);
  }

  /** Omits the password. */
  @Override
  public String toString() {
    return "registry " + token + " at " + String.join(",", endpoints);
  }
}
