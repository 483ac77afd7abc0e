package dev.balsa.embedded;

import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.Settings;
import dev.balsa.server.platform.errors.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that an application has for a member's settings. The server's messages name flags of
 * the command line, which an application does not have, so they are reworded on their way to it.
 */
enum SettingNames {
  BUILDER,
  SPRING;

  /**
   * A setting that has a method of its own.
   *
   * @param flag empty if it has none
   */
  private record Named(String flag, String method, String property) {}

  private static final List<Named> NAMED =
      List.of(
          new Named("balsa-join", "join", "balsa.embedded.join"),
          new Named("data-dir", "directory", "balsa.embedded.directory"),
          new Named("", "temporaryDirectory", "balsa.embedded.temporary-directory"),
          new Named("", "port", "balsa.embedded.port"),
          new Named("", "clientPort", "balsa.embedded.client-port"),
          new Named("", "listen", "balsa.embedded.flags.listen-client-urls"),
          new Named("", "tls", "balsa.embedded.tls"),
          new Named("name", "name", "balsa.embedded.name"),
          new Named("initial-cluster-token", "clusterName", "balsa.embedded.cluster-name"),
          new Named("balsa-voters", "voters", "balsa.embedded.voters"),
          new Named("balsa-zone", "zone", "balsa.zone"),
          new Named("balsa-leader-priority", "leaderPriority", "balsa.embedded.leader-priority"),
          new Named("balsa-finish-upgrade", "finishUpgrade", "balsa.embedded.finish-upgrade"),
          new Named("balsa-join-secret-file", "joinSecret", "balsa.embedded.join-secret"),
          new Named("balsa-join-secret", "joinSecretValue", "balsa.embedded.join-secret-value"),
          new Named("balsa-restore-from", "restoreFrom", "balsa.embedded.restore-from"),
          new Named("balsa-backup-identity", "backupIdentity", "balsa.embedded.backup-identity"),
          new Named("balsa-insecure", "insecure", "balsa.embedded.insecure"),
          new Named("balsa-encryption-key-file", "encryptionKey", "balsa.embedded.encryption-key"));

  /** A command of a tool up to the end of its clause. Its options stay as they are. */
  private static final String COMMAND =
      "\\b(?:balsactl|balsautl|restore again)\\b.*?(?=[,;.:] |\\R|$)";

  /** A flag, and its value without the punctuation after it. */
  private static final String FLAG =
      "(?<![^\\s(=])--([a-z][a-z0-9-]*)(?:=(\\S+?)(?=[,;:.)]?(?:\\s|$)))?";

  private static final String METHOD = "(?<![\\w.])(\\w+)\\((?:path|file)?\\)";

  private static final Pattern NAMES = Pattern.compile(String.join("|", COMMAND, FLAG, METHOD));

  /** Returns a message with the application's names. */
  String in(String message) {
    return NAMES.matcher(message).replaceAll(found -> Matcher.quoteReplacement(nameOf(found)));
  }

  private String nameOf(MatchResult found) {
    if (found.group(1) != null) {
      return setting(found.group(1))
          .map(flag -> nameOf(flag, found.group(2)))
          .orElse(found.group());
    }
    return NAMED.stream()
        .filter(named -> this == SPRING && named.method().equals(found.group(3)))
        .map(Named::property)
        .findFirst()
        .orElse(found.group());
  }

  /** Flags of other programs, such as the JVM, are not among the settings. */
  private static Optional<Setting<?>> setting(String flag) {
    return Settings.groups().stream()
        .flatMap(group -> group.settings().stream())
        .filter(setting -> setting.name().equals(flag))
        .findFirst();
  }

  /**
   * @param given null if the message has no value
   */
  private String nameOf(Setting<?> setting, String given) {
    Optional<Named> named =
        NAMED.stream().filter(each -> each.flag().equals(setting.name())).findFirst();
    Optional<String> value =
        Optional.ofNullable(given)
            .or(() -> Optional.of("true").filter(on -> setting.defaultValue().equals(false)));
    if (this == SPRING) {
      return named.map(Named::property).orElse("balsa.embedded.flags." + setting.name())
          + value.map(text -> "=" + text).orElse("");
    }
    return named
        .map(own -> own.method() + "(" + (given == null ? "" : given) + ")")
        .orElse(
            "flag(\"%s\", %s)"
                .formatted(setting.name(), value.map(text -> '"' + text + '"').orElse("...")));
  }

  /** Returns a failure with the application's names; the same one if nothing has to change. */
  RuntimeException in(RuntimeException failure) {
    return (RuntimeException) inChain(failure);
  }

  /** Likewise. An exception whose type says more than its message stays as it is. */
  Throwable inChain(Throwable failure) {
    if (failure == null || failure.getMessage() == null) {
      return failure;
    }
    String message = in(failure.getMessage());
    if (message.equals(failure.getMessage())) {
      return failure;
    }
    Throwable cause = inChain(failure.getCause());
    Throwable reworded;
    if (failure instanceof ConfigException) {
      reworded = new ConfigException(message);
    } else if (failure instanceof StartException start) {
      reworded = new StartException(message, start.kind(), cause);
    } else if (failure instanceof UncheckedIOException) {
      reworded = new UncheckedIOException(message, (IOException) cause);
    } else if (failure.getClass() == IOException.class) {
      reworded = new IOException(message, cause);
    } else if (failure.getClass() == IllegalArgumentException.class) {
      reworded = new IllegalArgumentException(message, cause);
    } else {
      return failure;
    }
    reworded.setStackTrace(failure.getStackTrace());
    List.of(failure.getSuppressed()).forEach(reworded::addSuppressed);
    return reworded;
  }
}
