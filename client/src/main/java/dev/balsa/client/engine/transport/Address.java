package dev.balsa.client.engine.transport;

import dev.balsa.client.dns.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * The address of a server, as users write it: {@code http://host:port}, {@code https://host:port},
 * {@code host:port}, or a Unix domain socket, {@code unix:///path} and, with TLS, {@code
 * unixs:///path}.
 *
 * @param host empty for a Unix domain socket
 * @param port 0 for a Unix domain socket
 * @param socket path of the Unix domain socket; empty for TCP
 */
public record Address(String host, int port, String socket, boolean secure) {

  private static final int DEFAULT_PORT = 2379;
  private static final int MAX_PORT = 65_535;

  /** Splits a comma-separated list of endpoints, as environment variables and files contain it. */
  public static Stream<String> each(String list) {
    if (list == null) {
      throw new IllegalArgumentException("endpoint must not be null");
    }
    // A path may contain a comma, so it ends only where another URL begins.
    return Arrays.stream(list.split(",(?=\\s*(unixs?:|(?i)https?://))"))
        .flatMap(part -> isPath(part.strip()) ? Stream.of(part) : Arrays.stream(part.split(",")))
        .map(String::strip)
        .filter(each -> !each.isEmpty());
  }

  private static boolean isPath(String endpoint) {
    return endpoint.startsWith("unix:") || endpoint.startsWith("unixs:");
  }

  public static Address parse(String endpoint) {
    if (isPath(endpoint)) {
      return socket(endpoint);
    }
    URI uri;
    try {
      uri =
          new URI(
              endpoint.contains("://") ? HostPort.withSmallScheme(endpoint) : "http://" + endpoint);
    } catch (URISyntaxException e) {
      throw wrong(endpoint);
    }
    String scheme = uri.getScheme();
    HostPort hostPort = HostPort.of(uri);
    if (hostPort.host() == null || !("http".equals(scheme) || "https".equals(scheme))) {
      throw wrong(endpoint);
    }
    int port = hostPort.port() < 0 ? DEFAULT_PORT : hostPort.port();
    if (port == 0 || port > MAX_PORT) {
      throw wrong(endpoint);
    }
    return new Address(hostPort.host(), port, "", "https".equals(scheme));
  }

  private static Address socket(String endpoint) {
    String path = endpoint.substring(endpoint.indexOf(':') + 1);
    if (path.startsWith("//")) {
      path = path.substring(2);
    }
    if (path.isEmpty()) {
      throw wrong(endpoint);
    }
    String absolute = Path.of(path).toAbsolutePath().normalize().toString();
    return new Address("", 0, absolute, endpoint.startsWith("unixs:"));
  }

  private static IllegalArgumentException wrong(String endpoint) {
    return new IllegalArgumentException(
        "invalid endpoint (expected http://host:port, https://host:port, unix:///path or"
            + " unixs:///path): "
            + endpoint);
  }

  Address withTlsOverTcp() {
    return isSocket() ? this : new Address(host, port, socket, true);
  }

  boolean isSocket() {
    return !socket.isEmpty();
  }

  @Override
  public String toString() {
    return isSocket()
        ? (secure ? "unixs://" : "unix://") + socket
        : (secure ? "https://" : "http://") + host + ":" + port;
  }
}
