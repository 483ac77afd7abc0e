package dev.balsa.server.bootstrap;

import dev.balsa.client.tls.SharedSecrets;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.config.EncryptionSettings;
import dev.balsa.server.config.IgnoredSettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.config.Setting;
import dev.balsa.server.config.SettingGroup;
import dev.balsa.server.config.Settings;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.storage.archive.BackupCommand;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Logs the startup messages that people and scripts know from etcd, word for word. */
public final class EtcdStartupLog {

  private static final Log LOG = Log.of(EtcdStartupLog.class);

  /** Settings whose arguments may be tokens or passwords. */
  private static final List<Setting<String>> COMMANDS =
      List.of(
          EncryptionSettings.COMMAND, EncryptionSettings.PREVIOUS_COMMAND, BackupSettings.COMMAND);

  private EtcdStartupLog() {}

  /** Logs all settings in effect, including defaults, without passwords. */
  public static void settings(BalsaConfig config) {
    List<Object> fields =
        new ArrayList<>(
            List.of(
                "etcd-version",
                config.apiVersion(),
                "balsa-version",
                Versions.balsa(),
                "git-sha",
                Build.CURRENT.commit(),
                "commit-date",
                Build.CURRENT.commitDate()));
    for (SettingGroup group : Settings.groups()) {
      for (Setting<?> setting : group.settings()) {
        if (setting != DiscoverySettings.DISCOVERY_PASSWORD
            && setting != JoinSettings.SECRET
            && setting != AuthSettings.ROOT_PASSWORD) {
          fields.add(setting.name());
          fields.add(loggedValue(config, setting));
        }
      }
    }
    LOG.info("starting an etcd server", fields.toArray());
  }

  private static Object loggedValue(BalsaConfig config, Setting<?> setting) {
    if (setting == LimitSettings.QUOTA_BACKEND_BYTES) {
      return config.quotaBytes(); // 0 stands for the default
    }
    Object value = config.get(setting);
    if (setting == JoinSettings.SECRET_FILE && SharedSecrets.mayBeOne(String.valueOf(value))) {
      return "...";
    }
    if (COMMANDS.contains(setting)) {
      List<String> words = BackupCommand.split(String.valueOf(value));
      return words.size() > 1 ? words.get(0) + " ..." : value;
    }
    if (setting == DiscoverySettings.DISCOVERY_USER) {
      String user = String.valueOf(value);
      return user.contains(":") ? user.substring(0, user.indexOf(':')) : user;
    }
    return value instanceof List<?> list && list.stream().allMatch(URI.class::isInstance)
        ? list.stream().map(String::valueOf).toList()
        : value;
  }

  /**
   * Logs etcd's warnings about flags that have no effect here, because some scripts wait for them.
   */
  public static void withoutEffect(BalsaConfig config) {
    boolean address = config.get(IgnoredSettings.SOCKET_REUSE_ADDRESS);
    boolean port = config.get(IgnoredSettings.SOCKET_REUSE_PORT);
    if (address || port) {
      LOG.info("configuring socket options", "reuse-address", address, "reuse-port", port);
    }
    logIfGiven(config, IgnoredSettings.BACKEND_BATCH_LIMIT, "batch limit");
    logIfGiven(config, IgnoredSettings.BACKEND_BATCH_INTERVAL, "batch interval");
    for (Setting<Duration> timeout :
        List.of(IgnoredSettings.RAFT_READ_TIMEOUT, IgnoredSettings.RAFT_WRITE_TIMEOUT)) {
      if (config.get(timeout).compareTo(timeout.defaultValue()) < 0) {
        LOG.info(
            timeout.name()
                + " increased to minimum value: "
                + timeout.defaultValue().toSeconds()
                + "s");
      }
    }
  }

  private static void logIfGiven(BalsaConfig config, Setting<?> setting, String field) {
    if (!config.get(setting).equals(setting.defaultValue())) {
      LOG.info("setting backend " + field, field, config.get(setting));
    }
  }

  /** Logs the client addresses, and whether their traffic is encrypted. */
  public static void serving(List<String> endpoints) {
    for (String endpoint : endpoints) {
      boolean secure = endpoint.startsWith("https:") || endpoint.startsWith("unixs:");
      LOG.info(
          secure
              ? "serving client traffic securely"
              : "serving client traffic insecurely; this is strongly discouraged!",
          "traffic",
          "grpc+http",
          "address",
          endpoint.substring(endpoint.indexOf("://") + 3));
    }
  }
}
