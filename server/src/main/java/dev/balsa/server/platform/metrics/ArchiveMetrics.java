package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import java.util.function.DoubleSupplier;

/** {@code balsa_archive_*}: the log archive beside the backups. */
public final class ArchiveMetrics extends Series {

  public final Counter segments =
      counter("balsa_archive_segments_total", "Log segments that were archived.");
  public final Counter bytes =
      counter("balsa_archive_bytes_total", "Bytes of archived log segments, as stored.");
  public final Counter failed = counter("balsa_archive_failed_total", "Failed archive writes.");

  /** How often the archive was started anew, without continuing an earlier one. */
  public final Counter started =
      counter("balsa_archive_begun_total", "Times a new log archive was started, leaving a gap.");

  /** Files passed to the upload command, and failed attempts. */
  public final Counter delivered =
      counter("balsa_archive_delivered_total", "Files uploaded by --balsa-backup-command.");

  public final Counter deliveryFailed =
      counter("balsa_archive_delivery_failed_total", "Failed runs of --balsa-backup-command.");

  /** 1 while the archive cannot be written, and while the upload command fails. */
  public final Gauge failing =
      gauge("balsa_archive_failing", "1 if the last archive write failed, otherwise 0.");

  public final Gauge deliveryFailing =
      gauge(
          "balsa_archive_delivery_failing",
          "1 if the last run of --balsa-backup-command failed, otherwise 0.");

  /** Seconds; 0 if everything is archived. */
  public final Gauge lagSeconds =
      gauge("balsa_archive_lag_seconds", "Age of the oldest change that is not yet archived.");

  /** Seconds since 1970. */
  public final Gauge newestTimestampSeconds =
      gauge(
          "balsa_archive_newest_timestamp_seconds",
          "Unix time of the newest change that this member has archived.");

  ArchiveMetrics(CollectorRegistry registry) {
    super(registry);
  }

  /** Sets the lag, and makes each scrape read it anew from a source that any thread may call. */
  public void lagFrom(DoubleSupplier source) {
    lagSeconds.set(source.getAsDouble());
    lagSeconds.setChild(
        new Gauge.Child() {
          @Override
          public double get() {
            return source.getAsDouble();
          }
        });
  }
}
