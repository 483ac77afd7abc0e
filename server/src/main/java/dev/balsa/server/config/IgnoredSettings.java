package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * etcd flags that Balsa accepts without effect. A flag moves to another group once it has an
 * effect.
 */
public final class IgnoredSettings {

  private IgnoredSettings() {}

  public static final Setting<Duration> BACKEND_BATCH_INTERVAL =
      Setting.withoutEffect("backend-batch-interval", ValueTypes.duration(), "0s");

  public static final Setting<Long> BACKEND_BATCH_LIMIT =
      Setting.withoutEffect("backend-batch-limit", ValueTypes.count(), "0");

  public static final Setting<Boolean> SOCKET_REUSE_PORT =
      Setting.withoutEffect("socket-reuse-port", ValueTypes.bool(), "false");

  public static final Setting<Boolean> SOCKET_REUSE_ADDRESS =
      Setting.withoutEffect("socket-reuse-address", ValueTypes.bool(), "false");

  public static final Setting<Duration> RAFT_READ_TIMEOUT =
      Setting.withoutEffect("raft-read-timeout", ValueTypes.duration(), "5s");

  public static final Setting<Duration> RAFT_WRITE_TIMEOUT =
      Setting.withoutEffect("raft-write-timeout", ValueTypes.duration(), "5s");

  private static final Setting<Long> MAX_SNAPSHOTS =
      Setting.withoutEffect("max-snapshots", ValueTypes.count(), "5");

  private static final Setting<String> V2_DEPRECATION =
      Setting.withoutEffect("v2-deprecation", ValueTypes.text("X"), "write-only");

  private static final SettingGroup WITHOUT_EFFECT =
      new SettingGroup(
          "Accepted without effect",
          List.of(
              Setting.withoutEffect("backend-bbolt-freelist-type", ValueTypes.text("X"), ""),
              BACKEND_BATCH_INTERVAL,
              BACKEND_BATCH_LIMIT,
              Setting.withoutEffect("logger", ValueTypes.oneOf("zap"), "zap"),
              MAX_SNAPSHOTS,
              V2_DEPRECATION,
              SOCKET_REUSE_PORT,
              SOCKET_REUSE_ADDRESS,
              RAFT_READ_TIMEOUT,
              RAFT_WRITE_TIMEOUT,
              Setting.withoutEffect("memory-mlock", ValueTypes.bool(), "false")));

  /** etcd's own deprecation warnings, word for word. */
  private static final Map<Setting<?>, String> DEPRECATED =
      Map.of(
          MAX_SNAPSHOTS,
          "--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.",
          V2_DEPRECATION,
          "--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is"
              + " enforced, ignoring user input.");

  static SettingGroup withoutEffect() {
    return WITHOUT_EFFECT;
  }

  /** Returns the warning for an operator who sets such a flag. */
  static String warning(Setting<?> setting) {
    return DEPRECATED.getOrDefault(setting, setting + " has no effect in Balsa");
  }
}
