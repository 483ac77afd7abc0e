package dev.balsa.server.config;

import java.util.List;

/** Settings for encryption at rest, which etcd does not have. */
public final class EncryptionSettings {

  private EncryptionSettings() {}

  public static final Setting<String> KEY_FILE =
      Setting.text(
          "balsa-encryption-key-file",
          "FILE",
          "Encrypt the data and WAL directories with the key in this file (32 bytes in base64).");

  public static final Setting<String> COMMAND =
      Setting.text(
          "balsa-encryption-command",
          "CMD",
          "Encrypt with a key held in a KMS, Vault or TPM: CMD wrap and CMD unwrap read a"
              + " key from standard input.");

  public static final Setting<String> PREVIOUS_KEY_FILE =
      Setting.text(
          "balsa-encryption-previous-key-file",
          "FILE",
          "Previous key, for key rotation; if no new key is set, encryption is disabled.");

  public static final Setting<String> PREVIOUS_COMMAND =
      Setting.text(
          "balsa-encryption-previous-command",
          "CMD",
          "Previous encryption command, for key rotation or to disable encryption.");

  static SettingGroup group() {
    return new SettingGroup(
        "Encryption at rest", List.of(KEY_FILE, COMMAND, PREVIOUS_KEY_FILE, PREVIOUS_COMMAND));
  }

  static void check(BalsaConfig config) {
    requireExclusive(config, KEY_FILE, COMMAND);
    requireExclusive(config, PREVIOUS_KEY_FILE, PREVIOUS_COMMAND);
  }

  private static void requireExclusive(
      BalsaConfig config, Setting<String> one, Setting<String> other) {
    if (!config.get(one).isEmpty() && !config.get(other).isEmpty()) {
      throw new ConfigException(one + " and " + other + " are mutually exclusive");
    }
  }
}
