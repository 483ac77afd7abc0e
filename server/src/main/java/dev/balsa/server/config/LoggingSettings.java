package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;

/** Settings of the server's log. */
public final class LoggingSettings {

  private LoggingSettings() {}

  public static final Setting<String> LOG_LEVEL =
      Setting.of("log-level", ValueTypes.logLevel(), "info", "Minimum level of messages to log.");

  public static final Setting<String> LOG_FORMAT =
      Setting.of(
          "log-format",
          ValueTypes.oneOf("json", "console"),
          "json",
          "One JSON object per line, or human-readable columns.");

  public static final Setting<String> LOG_OUTPUTS =
      Setting.of(
          "log-outputs",
          ValueTypes.text("NAME,..."),
          "default",
          "Where to log: stderr (the default), stdout or file paths; systemd/journal means stderr.");

  public static final Setting<Boolean> ENABLE_LOG_ROTATION =
      Setting.off(
          "enable-log-rotation",
          "Rotate the log file; --log-outputs must contain exactly one file.");

  public static final Setting<String> LOG_ROTATION_CONFIG_JSON =
      Setting.of(
          "log-rotation-config-json",
          ValueTypes.text("JSON"),
          "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false,"
              + " \"compress\": false}",
          "Rotation settings: file size in megabytes, days and number of files to keep (0"
              + " keeps all), local time in names, gzip.");

  public static final Setting<Duration> WARNING_APPLY_DURATION =
      Setting.of(
          "warning-apply-duration",
          ValueTypes.duration(),
          "100ms",
          "Warn if applying a request takes longer.");

  public static final Setting<Duration> WARNING_UNARY_REQUEST_DURATION =
      Setting.of(
          "warning-unary-request-duration",
          ValueTypes.duration(),
          "300ms",
          "Warn if a unary request takes longer.");

  static SettingGroup group() {
    return new SettingGroup(
        "Logging",
        List.of(
            LOG_LEVEL,
            LOG_FORMAT,
            LOG_OUTPUTS,
            ENABLE_LOG_ROTATION,
            LOG_ROTATION_CONFIG_JSON,
            WARNING_APPLY_DURATION,
            WARNING_UNARY_REQUEST_DURATION));
  }
}
