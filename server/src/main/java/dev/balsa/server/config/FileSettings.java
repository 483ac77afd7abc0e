package dev.balsa.server.config;

import java.util.List;

/** The setting for the config file. */
public final class FileSettings {

  private FileSettings() {}

  /** If it is given, the flags and variables of etcd's settings are ignored, as in etcd. */
  public static final Setting<String> CONFIG_FILE =
      Setting.text(
          "config-file",
          "FILE",
          "YAML file with flag names as keys; if set, etcd's flags and environment"
              + " variables are ignored. Those that etcd does not have still apply.");

  static SettingGroup group() {
    return new SettingGroup("Config file", List.of(CONFIG_FILE));
  }
}
