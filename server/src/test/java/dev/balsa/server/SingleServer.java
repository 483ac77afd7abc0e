package dev.balsa.server;

import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.Setting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Configures and starts one server in this JVM, on loopback. Not thread-safe.
 *
 * <pre>{@code
 * BalsaServer server = SingleServer.in(directory).set(AuthSettings.BCRYPT_COST, 4L).start();
 * }</pre>
 */
public final class SingleServer {

  /** A URL whose port the system chooses. */
  public static final String ANY_PORT = Ports.url(0);

  private final BalsaConfig.Builder settings = BalsaConfig.builder();

  private SingleServer() {}

  /** A server with this data directory, whose client port the system chooses at each start. */
  public static SingleServer in(Path data) {
    return new SingleServer().set(MemberSettings.DATA_DIR, data.toString()).listen(ANY_PORT);
  }

  /** A server with a fixed client port, which it advertises. */
  public static SingleServer onFreePort(Path data) {
    return in(data).clientUrl(Ports.url(Ports.free()));
  }

  /**
   * Parses the command line of a server whose client port the system chooses.
   *
   * @param variables its environment
   * @param flags further flags, which may replace the client URLs
   */
  public static BalsaConfig parse(Path data, Map<String, String> variables, String... flags) {
    List<String> all = new ArrayList<>();
    all.add("--data-dir=" + data);
    all.add("--listen-client-urls=" + ANY_PORT);
    all.add("--advertise-client-urls=" + ANY_PORT);
    all.addAll(List.of(flags));
    return CommandLine.parse(all, variables).config();
  }

  /** The same without variables. */
  public static BalsaConfig parse(Path data, String... flags) {
    return parse(data, Map.of(), flags);
  }

  /** Listens for clients at these URLs. */
  public SingleServer listen(String... urls) {
    return set(MemberSettings.LISTEN_CLIENT_URLS, uris(urls));
  }

  /** Advertises this URL to clients. */
  public SingleServer advertise(String url) {
    return set(ClusterSettings.ADVERTISE_CLIENT_URLS, uris(url));
  }

  /** Listens for clients at this URL, and advertises it. */
  public SingleServer clientUrl(String url) {
    return listen(url).advertise(url);
  }

  /** Listens for other members at this URL. */
  public SingleServer listenForPeers(String url) {
    return set(MemberSettings.LISTEN_PEER_URLS, uris(url));
  }

  /** Listens for other members at this URL, and advertises it. */
  public SingleServer peerUrl(String url) {
    return listenForPeers(url).set(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS, uris(url));
  }

  /** The same, and lists only this member, with the default name, as the initial cluster. */
  public SingleServer onlyMemberAt(String url) {
    return peerUrl(url).set(ClusterSettings.INITIAL_CLUSTER, "default=" + url);
  }

  /** Sets a value; if it is set twice, the last one counts. */
  public <T> SingleServer set(Setting<T> setting, T value) {
    settings.set(setting, value);
    return this;
  }

  /** The settings themselves, not a copy. */
  public BalsaConfig.Builder settings() {
    return settings;
  }

  public BalsaConfig build() {
    return settings.build();
  }

  /** Starts the server, and returns when it serves clients. */
  public BalsaServer start() throws IOException {
    return BalsaServer.start(build());
  }

  private static List<URI> uris(String... urls) {
    return Arrays.stream(urls).map(URI::create).toList();
  }
}
