package dev.balsa.server.config;

import java.util.List;

/** The setting for the config file. */
public final class FileSettings {

  private FileSettings() {}

  /** If it is given, all other flags and variables are ignored, except the root password. */
  public static final Setting<String> CONFIG_FILE =
      Setting.text(
          "config-file",
          "FILE",
          "YAML file with flag names as keys; if set, all other flags and environment"
              + " variables are ignored, except those for the root password.");

  static SettingGroup group() {
    return new SettingGroup("Config file", List.of(CONFIG_FILE));
  }
}
