package dev.balsa.embedded;

import dev.balsa.server.config.UrlList;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses flags that an embedded member would ignore, or that contradict the builder's methods. All
 * methods throw {@link IllegalArgumentException} with advice.
 */
final class FlagCheck {

  private static final List<String> COMMANDS = List.of("help", "h", "version");
  private static final List<String> EXTRA_PORT_FLAGS =
      List.of("listen-metrics-urls", "listen-client-http-urls");

  private static final List<String> JOIN_FLAGS =
      List.of(
          "balsa-voters",
          "balsa-voter-timeout",
          "balsa-bootstrap",
          "balsa-ephemeral",
          "balsa-founders");

  /** Flags that only a server process acts on, and that are harmless to ignore. */
  private static final List<String> PROCESS_ONLY_FLAGS =
      List.of(
          "log-level",
          "log-format",
          "log-outputs",
          "enable-log-rotation",
          "log-rotation-config-json");

  private FlagCheck() {}

  /** Returns the directory that the builder's method or the flag {@code data-dir} names. */
  static Optional<Path> directory(Optional<Path> given, Map<String, String> flags) {
    Optional<Path> flagged =
        Optional.ofNullable(flags.get("data-dir")).filter(text -> !text.isEmpty()).map(Path::of);
    if (given.isPresent() && flagged.isPresent() && !isSame(given.get(), flagged.get())) {
      throw new IllegalArgumentException(
          "directory(%s) and --data-dir=%s are different directories: set only one of them"
              .formatted(given.get(), flagged.get()));
    }
    return given.or(() -> flagged);
  }

  private static boolean isSame(Path one, Path other) {
    return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
  }

  /** Checks that the ports that the application chose are among those of the flag, if it is set. */
  static void ports(List<Integer> chosen, Map<String, String> flags) {
    String urls = flags.get(EmbeddedSettings.LISTEN_CLIENT_URLS);
    for (int port : urls == null ? List.<Integer>of() : chosen) {
      if (Arrays.stream(urls.split(","))
          .noneMatch(url -> URI.create(url.strip()).getPort() == port)) {
        throw new IllegalArgumentException(
            "--listen-client-urls does not open port %d of listen(): set only one of them"
                .formatted(port));
      }
    }
  }

  /** Checks the flags against the other settings. */
  static void of(EmbeddedSettings settings) {
    boolean onHeap = settings.isOnHeap();
    settings
        .flags()
        .forEach(
            (flag, value) -> {
              if (flag.contains("=") || COMMANDS.contains(flag)) {
                throw refused(flag, "is not a setting");
              } else if (value == null || value.isEmpty()) {
                return;
              } else if (flag.equals("config-file")) {
                throw refused(
                    flag, "would replace all settings of the builder: use flag(name, value)");
              } else if (onHeap && needsFiles(flag)) {
                throw refused(
                    flag, "has no effect on an in-memory member: also set directory(path)");
              } else if (flag.equals("balsa-restore-from")
                  && (settings.size() > 1 || settings.observed().isPresent())) {
                throw refused(flag, "cannot be combined with members() or observerOf()");
              } else if (needsPort(flag, value, settings) && !settings.listens()) {
                throw refused(flag, "has no effect without a client port: also set listen()");
              } else if (!settings.usesPeerPorts() && namesPeers(flag, value)) {
                throw refused(
                    flag,
                    "requires a peer port: also set listen-peer-urls and initial-advertise-peer-urls");
              } else if (settings.observed().isPresent() && flag.equals("initial-cluster")) {
                throw refused(flag, "has no effect with observerOf(), which discovers the members");
              } else if (settings.observed().isPresent() && flag.equals("initial-cluster-token")) {
                throw refused(
                    flag,
                    "has no effect with observerOf(), which joins the cluster at its endpoints");
              } else if ((!settings.joins() && JOIN_FLAGS.contains(flag))
                  || (!settings.usesPeerPorts() && flag.startsWith("balsa-join-secret"))) {
                throw refused(flag, "has no effect on a member that does not join(addresses)");
              } else if (PROCESS_ONLY_FLAGS.contains(flag)) {
                System.getLogger(EmbeddedBalsa.class.getName())
                    .log(
                        System.Logger.Level.WARNING,
                        "--" + flag + " has no effect on an embedded member: use log(logger)");
              }
            });
  }

  private static boolean needsPort(String flag, String value, EmbeddedSettings settings) {
    return EXTRA_PORT_FLAGS.contains(flag)
        || (flag.equals("balsa-console") && !value.matches("(?i)off|false") && !settings.joins());
  }

  /**
   * Checks that the flags leave {@code tls()} a port of each kind to protect. Plain ports may take
   * its place on the loopback interface, which other machines cannot reach.
   */
  static void secureUrls(Map<String, String> flags) {
    for (String flag :
        List.of(EmbeddedSettings.LISTEN_CLIENT_URLS, EmbeddedSettings.LISTEN_PEER_URLS)) {
      String urls = flags.getOrDefault(flag, "").toLowerCase(Locale.ROOT);
      if (!urls.contains("https:")
          && Arrays.stream(urls.split(",")).map(String::strip).anyMatch(FlagCheck::isOpen)) {
        throw new IllegalArgumentException(
            "tls() has no effect on the http URLs of --" + flag + ": use https there");
      }
    }
  }

  private static boolean isOpen(String url) {
    String host = url.startsWith("http://") ? UrlList.hostOf(URI.create(url)) : null;
    return host != null && !UrlList.isLoopback(host);
  }

  private static boolean needsFiles(String flag) {
    return flag.equals("wal-dir")
        || flag.equals("balsa-backup-dir")
        || flag.equals("balsa-restore-from")
        || flag.startsWith("balsa-encryption-");
  }

  private static boolean namesPeers(String flag, String value) {
    if (flag.equals("initial-cluster")) {
      return Arrays.stream(value.split(",")).map(each -> each.split("=", 2)[0]).distinct().count()
          > 1;
    }
    return flag.equals("initial-cluster-state") && value.equals("existing");
  }

  private static IllegalArgumentException refused(String flag, String reason) {
    return new IllegalArgumentException("--" + flag + " " + reason);
  }
}
