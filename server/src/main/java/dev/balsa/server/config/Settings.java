package dev.balsa.server.config;

import java.util.List;

/** The table of all settings. */
public final class Settings {

  private Settings() {}

  /** Returns the groups whose settings have an effect, in the order of the help. */
  public static List<SettingGroup> groups() {
    return List.of(
        FileSettings.group(),
        MemberSettings.group(),
        ClusterSettings.group(),
        JoinSettings.group(),
        DiscoverySettings.group(),
        LimitSettings.group(),
        HttpSettings.group(),
        AuthSettings.group(),
        ClientTlsSettings.group(),
        PeerTlsSettings.group(),
        TlsSettings.group(),
        HistorySettings.group(),
        BackupSettings.group(),
        EncryptionSettings.group(),
        GuardSettings.group(),
        LoggingSettings.group(),
        AuditSettings.group(),
        MonitoringSettings.group(),
        TracingSettings.group(),
        UnsafeSettings.group());
  }

  /** Returns all settings, including those without effect. */
  static List<Setting<?>> all() {
    List<Setting<?>> all = new java.util.ArrayList<>();
    groups().forEach(group -> all.addAll(group.settings()));
    all.addAll(IgnoredSettings.withoutEffect().settings());
    return all;
  }
}
