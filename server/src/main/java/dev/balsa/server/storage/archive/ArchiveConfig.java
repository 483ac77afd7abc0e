package dev.balsa.server.storage.archive;

import java.nio.file.Path;

/**
 * The settings of the log archive.
 *
 * @param directory the directory for the archive, the same as for backups
 * @param log the directory of the member's own log
 * @param lagNanos the maximum lag of the archive behind the applied log
 * @param recipients the public keys to encrypt to; none for no encryption
 * @param mount checks that the drive of the directory is mounted
 * @param chunkBytes the most bytes of entries that are read at once
 */
public record ArchiveConfig(
    Path directory,
    Path log,
    long lagNanos,
    Recipients recipients,
    BackupMount mount,
    long chunkBytes) {

  private static final long MIN_LAG_NANOS = 1_000_000_000L;

  /** Raises a lag that is too short to the shortest one. */
  public ArchiveConfig {
    lagNanos = Math.max(MIN_LAG_NANOS, lagNanos);
  }
}
