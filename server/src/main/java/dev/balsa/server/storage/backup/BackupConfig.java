package dev.balsa.server.storage.backup;

import dev.balsa.server.storage.archive.BackupMount;
import dev.balsa.server.storage.archive.Recipients;
import java.nio.file.Path;

/**
 * The settings of periodic backups.
 *
 * @param directory the directory for backups
 * @param intervalNanos the time from the start of one backup to that of the next
 * @param retention the number of backups to keep; 0 for all
 * @param version the etcd version that must be able to restore them, such as 3.7.0
 * @param recipients the public keys to encrypt to; none for no encryption
 * @param mount checks that the drive of the directory is mounted
 */
public record BackupConfig(
    Path directory,
    long intervalNanos,
    long retention,
    String version,
    Recipients recipients,
    BackupMount mount) {

  private static final long MIN_INTERVAL_NANOS = 1_000_000_000L;

  /** Raises an interval that is too short to the shortest one. */
  public BackupConfig {
    intervalNanos = Math.max(MIN_INTERVAL_NANOS, intervalNanos);
  }
}
