package dev.balsa.server.config;

import java.util.List;

/** Settings of the audit log, which records requests and their users. */
public final class AuditSettings {

  private AuditSettings() {}

  /** Empty for none. */
  public static final Setting<String> AUDIT_LOG =
      Setting.text(
          "balsa-audit-log",
          "FILE",
          "Write one JSON line per request to stdout or this file, rotated according to"
              + " --log-rotation-config-json.");

  public static final Setting<String> AUDIT_METHODS =
      Setting.of(
          "balsa-audit-methods",
          ValueTypes.text("NAME,..."),
          "writes",
          "Requests to log: writes, reads, all, or methods such as Put; !NAME excludes one.");

  public static final Setting<String> AUDIT_PREFIXES =
      Setting.text(
          "balsa-audit-prefixes",
          "PREFIX,...",
          "Log only requests for keys with these prefixes; !PREFIX excludes one.");

  public static final Setting<String> AUDIT_USERS =
      Setting.text(
          "balsa-audit-users",
          "NAME,...",
          "Log only requests from these users or certificates; !NAME excludes one.");

  public static final Setting<Boolean> AUDIT_STRICT =
      Setting.off("balsa-audit-strict", "Reject requests that cannot be logged.");

  /** Returns when the audit log is rotated. */
  public static LogRotation rotation(BalsaConfig config) {
    return LogRules.rotation(config);
  }

  static SettingGroup group() {
    return new SettingGroup(
        "Audit log", List.of(AUDIT_LOG, AUDIT_METHODS, AUDIT_PREFIXES, AUDIT_USERS, AUDIT_STRICT));
  }

  static void check(BalsaConfig config) {
    if (!config.get(AUDIT_LOG).isEmpty()) {
      var unused = LogRules.rotation(config);
    } else if (config.get(AUDIT_STRICT)) {
      throw new ConfigException("--balsa-audit-strict needs --balsa-audit-log");
    }
  }
}
