package dev.balsa.spring.embedded;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/**
 * A member that starts to be read before all its settings are known. Its secret or certificates may
 * be among the missing ones, so it founds no cluster, serves no clients, and gives up in time.
 *
 * <p>Only a member that has data and no peers starts before the remote imports are loaded. Any
 * other starts early only after one of them has failed, to look for the values that it lacked.
 */
record EarlyMember(EmbeddedProperties known) {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** Whether it has data, and no other members as far as its settings and files show. */
  boolean isAloneWithData() {
    return !known.joins() && known.flag("listenpeerurls").isEmpty() && hasUnjoinedData();
  }

  /** Whether its settings can lead to a store that exists. */
  boolean hasCluster(Binder settings) {
    return known.joins() ? known.hasStorage(settings) : hasUnjoinedData();
  }

  /** The names of these files are part of the data format. */
  private boolean hasUnjoinedData() {
    return known
        .flag("waldir")
        .map(Path::of)
        .or(
            () ->
                Optional.ofNullable(known.directory())
                    .filter(StringUtils::hasText)
                    .map(data -> Path.of(data, "member", "wal")))
        .filter(log -> Files.isDirectory(log) && !Files.exists(log.resolve("join")))
        .isPresent();
  }

  /** Whether the application needs another member than this one. */
  boolean isRestricted() {
    EmbeddedProperties restricted = restricted();
    return !restricted.flags().equals(known.flags())
        || !Objects.equals(restricted.clientPort(), known.clientPort());
  }

  EmbeddedProperties restricted() {
    Map<String, String> flags = new LinkedHashMap<>(known.flags());
    flags
        .keySet()
        .removeIf(
            name ->
                EmbeddedProperties.letters(name)
                    .matches(".*(client|metrics).*urls|balsabootstrap"));
    if (known.joins()) {
      flags.put("balsa-bootstrap", "false");
    }
    return new EmbeddedProperties(
        known.join(),
        known.directory(),
        known.port(),
        known.joins() ? Integer.valueOf(-1) : null,
        known.name(),
        known.clusterName(),
        known.voters(),
        known.joinSecret(),
        known.joinSecretValue(),
        known.insecure(),
        known.encryptionKey(),
        known.tls(),
        Objects.requireNonNullElse(known.startTimeout(), TIMEOUT),
        known.async(),
        flags);
  }
}
