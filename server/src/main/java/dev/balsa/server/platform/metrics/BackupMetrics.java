package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;

/** {@code balsa_backup_*}: scheduled backups. */
public final class BackupMetrics extends Series {

  public final Counter taken = counter("balsa_backup_taken_total", "Completed backups.");
  public final Counter failed = counter("balsa_backup_failed_total", "Failed backups.");

  /** 1 from a failed backup until the next one that succeeds. */
  public final Gauge failing =
      gauge("balsa_backup_failing", "1 if the last backup failed, otherwise 0.");

  /** Start of the newest backup in seconds since 1970; 0 if there is none. */
  public final Gauge newestTimestampSeconds =
      gauge("balsa_backup_newest_timestamp_seconds", "Unix time at which the newest backup began.");

  public final SampledGauge overdueSeconds =
      sampled(
          "balsa_backup_overdue_seconds",
          "How much older than --balsa-backup-interval the newest complete backup is.");

  public final Gauge newestSizeBytes =
      gauge("balsa_backup_newest_size_bytes", "Size of the newest backup.");

  BackupMetrics(CollectorRegistry registry) {
    super(registry);
  }
}
