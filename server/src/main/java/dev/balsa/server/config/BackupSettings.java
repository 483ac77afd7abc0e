package dev.balsa.server.config;

import java.time.Duration;
import java.util.List;

/** Settings for scheduled backups, which etcd does not have. */
public final class BackupSettings {

  private BackupSettings() {}

  /** Empty for no backups. */
  public static final Setting<String> DIRECTORY =
      Setting.text(
          "balsa-backup-dir",
          "DIR|URL",
          "Directory for periodic backups, or s3://BUCKET/PREFIX with the usual AWS_* variables.");

  /** Time from one backup to the next. */
  public static final Setting<Duration> INTERVAL =
      Setting.of(
          "balsa-backup-interval",
          ValueTypes.duration(),
          "24h",
          "Interval between backups; at least 1s.");

  /** Number of backups kept. */
  public static final Setting<Long> RETENTION =
      Setting.of(
          "balsa-backup-retention",
          ValueTypes.number("N", 0, Integer.MAX_VALUE),
          "7",
          "Number of this member's most recent backups to keep; 0 keeps all.");

  /** How far the log archive may lag behind. */
  public static final Setting<Duration> LAG =
      Setting.of(
          "balsa-backup-lag",
          ValueTypes.duration(),
          "10s",
          "Maximum time until an acknowledged write is archived; at" + " least 1s.");

  /** The recipients for whom backups are encrypted. */
  public static final Setting<String> RECIPIENT =
      Setting.text(
          "balsa-backup-recipient",
          "KEY|FILE,...",
          "Encrypt backups and the archived log to these age public keys (age1...).");

  /** Whether an encrypted member may write plain backups. */
  public static final Setting<Boolean> UNENCRYPTED =
      Setting.off(
          "balsa-backup-unencrypted",
          "Let an encrypted member without --balsa-backup-recipient write plain backups.");

  /** The upload command; empty for none. */
  public static final Setting<String> COMMAND =
      Setting.text(
          "balsa-backup-command",
          "CMD",
          "Command to run for each finished file, without a shell; {} is replaced by the path.");

  /** How long the upload command may take. */
  public static final Setting<Duration> COMMAND_TIMEOUT =
      Setting.of(
          "balsa-backup-command-timeout",
          ValueTypes.duration(),
          "1h",
          "Timeout after which the backup command is killed and retried.");

  /** Whether a self-managing cluster or a single member without data restores itself. */
  public static final Setting<Boolean> RESTORE =
      Setting.off(
          "balsa-backup-restore",
          "If all members have lost their data, restore the newest backup and archived log.");

  /** Empty for none. */
  public static final Setting<String> RESTORE_FROM =
      Setting.text(
          "balsa-restore-from",
          "FILE|DIR|URL",
          "If no member has data, found the cluster from this snapshot or backup directory.");

  /** Whether an encrypted backup may become plain data. */
  public static final Setting<Boolean> RESTORE_UNENCRYPTED =
      Setting.off(
          "balsa-restore-unencrypted",
          "Let a member without an encryption key restore an encrypted backup.");

  /** Whether the backups belong to another cluster, which this one only restores. */
  public static final Setting<Boolean> READ_ONLY =
      Setting.off(
          "balsa-backup-read-only",
          "Never write to --balsa-backup-dir or delete from it; for a rehearsal of --balsa-backup-restore.");

  /** Empty for none. */
  public static final Setting<String> IDENTITY =
      Setting.text(
          "balsa-backup-identity",
          "FILE",
          "File with the age private key for restoring encrypted backups.");

  /** Whether a value of {@link #DIRECTORY} is a URL and not a path. */
  public static boolean isUrl(String location) {
    return location.matches("(?s)\\s*[A-Za-z][A-Za-z0-9]+://.*");
  }

  /** Whether the settings ask this member to take scheduled backups. */
  public static boolean isOn(BalsaConfig config) {
    return !config.get(DIRECTORY).isEmpty() && !config.get(READ_ONLY);
  }

  /** Whether the settings ask for a restore if no member has data. */
  public static boolean restores(BalsaConfig config) {
    return config.get(RESTORE) || !config.get(RESTORE_FROM).isEmpty();
  }

  /** Whether the member is encrypted, and the user has not asked for plain backups. */
  public static boolean requiresEncryption(BalsaConfig config) {
    return hasKey(config) && !config.get(UNENCRYPTED);
  }

  /** Whether the member encrypts its files. */
  public static boolean hasKey(BalsaConfig config) {
    return !config.get(EncryptionSettings.KEY_FILE).isEmpty()
        || !config.get(EncryptionSettings.COMMAND).isEmpty();
  }

  /** Whether the user has yet to choose between encrypted and plain scheduled backups. */
  public static boolean lacksChoice(BalsaConfig config) {
    boolean hasRecipient = !config.get(RECIPIENT).replace(",", "").isBlank();
    return isOn(config) && requiresEncryption(config) && !hasRecipient;
  }

  static SettingGroup group() {
    return new SettingGroup(
        "Backups",
        List.of(
            DIRECTORY,
            INTERVAL,
            RETENTION,
            LAG,
            RECIPIENT,
            UNENCRYPTED,
            COMMAND,
            COMMAND_TIMEOUT,
            RESTORE,
            RESTORE_FROM,
            RESTORE_UNENCRYPTED,
            READ_ONLY,
            IDENTITY));
  }
}
