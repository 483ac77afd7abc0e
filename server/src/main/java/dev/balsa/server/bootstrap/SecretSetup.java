package dev.balsa.server.bootstrap;

import dev.balsa.client.dns.HostPort;
import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.server.cluster.join.JoinSecret;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.HttpSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.platform.tls.SecretTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the join secret that the settings name. */
final class SecretSetup {

  private SecretSetup() {}

  /**
   * Returns the TLS of the secret; empty if there is none.
   *
   * @throws ConfigException if the secret cannot be read or is not valid
   */
  static Optional<SecretTls> open(BalsaConfig config) {
    if (!JoinSettings.hasSecret(config)) {
      return Optional.empty();
    }
    String value = config.get(JoinSettings.SECRET);
    Path file = value.isEmpty() ? Path.of(config.get(JoinSettings.SECRET_FILE)) : null;
    SecretTls tls;
    try {
      tls =
          new SecretTls(
              file,
              () -> file == null ? SharedSecrets.of(value) : SharedSecrets.read(file),
              hosts(config));
    } catch (IOException | IllegalArgumentException e) {
      throw new ConfigException(
          (file == null ? JoinSettings.SECRET : JoinSettings.SECRET_FILE) + ": " + e.getMessage());
    }
    return Optional.of(tls);
  }

  /** Returns the proofs that follow the secret's file. */
  static JoinSecret proofs(Optional<SecretTls> tls) {
    return tls.map(each -> JoinSecret.following(each::secrets)).orElse(JoinSecret.NONE);
  }

  /** The names under which clients may know the member. */
  private static List<String> hosts(BalsaConfig config) {
    Stream<String> own =
        Stream.of(
                config.advertiseClientUrls(),
                config.listenClientUrls(),
                config.initialAdvertisePeerUrls())
            .flatMap(List::stream)
            .filter(url -> url.getScheme().startsWith("http"))
            .map(UrlList::hostOf);
    Stream<String> shared =
        JoinSettings.addresses(config).stream()
            .map(HostPort::host)
            .filter(host -> !host.startsWith("[") && !UrlList.isAddress(host));
    // Such as the name of a load balancer, which is no URL of this member alone.
    Stream<String> listed =
        config.words(HttpSettings.HOST_WHITELIST).stream()
            .map(host -> UrlList.isAddress(host) ? host : host.replaceFirst(":[0-9]+$", ""))
            .filter(host -> UrlList.isAddress(host) || host.matches("(\\*\\.)?[\\w.-]+"));
    return Stream.of(own, shared, listed, Stream.of("localhost", "127.0.0.1", "::1"))
        .flatMap(each -> each)
        .filter(Objects::nonNull)
        .filter(host -> !UrlList.isWildcard(host))
        .toList();
  }
}
