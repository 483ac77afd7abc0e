package dev.balsa.spring;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code balsa}, which configure the client.
 *
 * @param endpoints the servers, such as {@code https://10.0.0.1:2379}
 * @param secret the join secret of those servers; the client then uses TLS
 * @param secretFile a file with that secret
 * @param user the user for authentication; none if not set
 * @param password the user's password
 * @param namespace a prefix for every key, invisible to the application, such as {@code shop/}
 * @param namespaceWithoutSeparator the same for existing keys whose prefix ends in a letter or
 *     digit
 * @param requestTimeout the timeout of a request, including all retries
 * @param connectTimeout the timeout for connecting
 * @param zone the zone whose members are preferred for reads and watches; also the zone of an
 *     embedded member
 * @param ssl the certificates for {@code https} endpoints
 * @param leader the election that this application takes part in
 */
@ConfigurationProperties("balsa")
public record BalsaProperties(
    @DefaultValue("http://127.0.0.1:2379") List<String> endpoints,
    String secretFile,
    String secret,
    String user,
    @DefaultValue("") String password,
    @DefaultValue("") String namespace,
    @DefaultValue("") String namespaceWithoutSeparator,
    @DefaultValue("10s") Duration requestTimeout,
    @DefaultValue("3s") Duration connectTimeout,
    @DefaultValue("") String zone,
    @DefaultValue Ssl ssl,
    @DefaultValue Leader leader) {

  /**
   * The TLS settings.
   *
   * @param bundle the name of a {@code spring.ssl.bundle} for https endpoints
   */
  public record Ssl(String bundle) {}

  /**
   * The settings of leader election.
   *
   * @param election the name of the election; no election if not set
   * @param proposal a value that this candidate publishes as the leader, such as its address
   * @param lease the time after which a leader that no longer responds loses the leadership
   */
  public record Leader(
      String election, @DefaultValue("") String proposal, @DefaultValue("10s") Duration lease) {}

  @Override
  public String toString() { // without the password and the secret
    return "BalsaProperties[endpoints=" + endpoints + ", user=" + user + "]";
  }
}
