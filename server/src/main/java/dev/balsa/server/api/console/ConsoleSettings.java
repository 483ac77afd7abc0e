package dev.balsa.server.api.console;

import dev.balsa.client.dns.HostPort;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.MemorySettings;
import java.util.HashSet;
import java.util.Set;

/**
 * The settings of the console.
 *
 * @param readOnly whether its pages are not allowed to make changes
 * @param origins origins of other sites whose pages may use the console's calls; never a wildcard
 * @param hosts names of this server, in addition to IP addresses, {@code localhost} and names
 *     without a dot
 * @param apiVersion the version of etcd's API that is reported to clients
 * @param balsaVersion the version of Balsa
 * @param revisionBytes the room for the changes of one revision
 */
public record ConsoleSettings(
    boolean readOnly,
    Set<String> origins,
    Set<String> hosts,
    String apiVersion,
    String balsaVersion,
    long revisionBytes) {

  private static final String ALL = "*";

  /** Allows changes, and only calls from this server's own pages. */
  public static final ConsoleSettings DEFAULT =
      new ConsoleSettings(false, Set.of(), Set.of(), "3.7.0", "test", ChangeHistory.REVISION_BYTES);

  public ConsoleSettings {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  /** Returns the settings that follow from those of the server. */
  public static ConsoleSettings of(BalsaConfig config, String balsaVersion) {
    Set<String> hosts = new HashSet<>(config.words(HttpSettings.HOST_WHITELIST));
    config.advertiseClientUrls().stream()
        .map(url -> HostPort.of(url).host())
        .filter(host -> host != null)
        .forEach(hosts::add);
    Set<String> origins = new HashSet<>(config.words(HttpSettings.CORS));
    hosts.remove(ALL);
    origins.remove(ALL);
    boolean readOnly = config.get(HttpSettings.CONSOLE).equals("read-only");
    return new ConsoleSettings(
        readOnly,
        origins,
        hosts,
        config.apiVersion(),
        balsaVersion,
        Math.max(ChangeHistory.REVISION_BYTES, MemorySettings.plan(config).readBufferBytes()));
  }
}
