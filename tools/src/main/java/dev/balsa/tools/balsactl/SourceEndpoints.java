package dev.balsa.tools.balsactl;

import dev.balsa.client.BalsaClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Chooses the scheme for {@code undo --from-server}. The TLS flags are meant for the cluster, while
 * the source is usually a restored server on this machine that was started without certificates.
 *
 * @param endpoints a comma-separated list, as the user has typed it
 */
record SourceEndpoints(GlobalFlags flags, String endpoints) {

  List<String> urls() {
    return isPlain() ? typed() : typed().stream().map(this::url).toList();
  }

  /** Connects to the {@link #urls}. The secret would bring TLS although they ask for none. */
  BalsaClient connect(List<String> urls, Terminal terminal, Duration timeout) {
    return isPlain()
        ? flags.connectWithoutTls(urls, terminal, timeout)
        : flags.connect(urls, terminal, timeout);
  }

  private boolean isPlain() {
    return typed().stream().allMatch(each -> each.startsWith("http://"));
  }

  private List<String> typed() {
    return Arrays.stream(endpoints.split(",", -1)).map(String::strip).toList();
  }

  private String url(String endpoint) {
    String url = flags.url(endpoint);
    if (!url.equals("https://" + endpoint)) {
      return url;
    }
    String plain = "http://" + endpoint;
    boolean isLocal;
    try {
      URI version = URI.create(plain + "/version");
      if (version.getHost() == null || !acceptsPlaintext(version)) {
        return url;
      }
      isLocal = InetAddress.getByName(version.getHost()).isLoopbackAddress();
    } catch (IOException | IllegalArgumentException noPlainServer) {
      return url; // the client reports what is wrong with it
    }
    if (!isLocal) {
      // The password would cross the network unencrypted, which only the user can decide.
      throw new UserError(
          UserError.BAD_CONNECTION,
          endpoint + " does not use TLS; to connect without it, use --from-server " + plain);
    }
    return plain;
  }

  private boolean acceptsPlaintext(URI version) throws IOException {
    HttpURLConnection probe = (HttpURLConnection) version.toURL().openConnection(Proxy.NO_PROXY);
    try {
      probe.setInstanceFollowRedirects(false);
      probe.setConnectTimeout((int) flags.dialTimeout().toMillis());
      probe.setReadTimeout((int) flags.commandTimeout().toMillis());
      return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
    } finally {
      probe.disconnect();
    }
  }
}
