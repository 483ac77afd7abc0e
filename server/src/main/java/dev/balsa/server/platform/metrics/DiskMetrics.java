package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;

/**
 * {@code etcd_disk_*} and {@code etcd_snap_*}: the log and the backend on disk. Durations are
 * seconds.
 */
public final class DiskMetrics extends Series {

  public final Histogram walFsyncSeconds =
      histogram(
          "etcd_disk_wal_fsync_duration_seconds", "Latency of WAL fsync calls.", milliseconds());
  public final Histogram walWriteSeconds =
      histogram("etcd_disk_wal_write_duration_seconds", "Latency of WAL writes.", milliseconds());

  /** A gauge, as in etcd. */
  public final SampledGauge walWriteBytes =
      sampled("etcd_disk_wal_write_bytes_total", "Bytes written to the WAL.");

  public final Histogram backendCommitSeconds =
      histogram(
          "etcd_disk_backend_commit_duration_seconds",
          "Latency of backend commits.",
          milliseconds());
  public final Histogram backendSnapshotSeconds =
      histogram(
          "etcd_disk_backend_snapshot_duration_seconds",
          "Latency of backend snapshots.",
          doubling(0.01, 17));
  public final Histogram backendDefragSeconds =
      histogram(
          "etcd_disk_backend_defrag_duration_seconds",
          "Latency of backend defragmentation.",
          doubling(0.1, 13));
  public final SampledGauge defragInflight =
      sampled("etcd_disk_defrag_inflight", "1 while the backend is being defragmented.");
  public final Histogram snapFsyncSeconds =
      histogram(
          "etcd_snap_fsync_duration_seconds", "Latency of snapshot fsync calls.", milliseconds());
  public final Histogram snapDbFsyncSeconds =
      histogram(
          "etcd_snap_db_fsync_duration_seconds",
          "Latency of fsync calls for received snapshots.",
          milliseconds());
  public final Histogram snapDbSaveSeconds =
      histogram(
          "etcd_snap_db_save_total_duration_seconds",
          "Latency of saving received snapshots.",
          doubling(0.1, 10));

  /** Time to rebalance the tree. This backend has none to rebalance, so nothing is observed. */
  public final Histogram commitRebalanceSeconds = commitPart("rebalance");

  /** Time to spill pages. This backend does not do that, so nothing is observed. */
  public final Histogram commitSpillSeconds = commitPart("spill");

  /** The writing part of a commit; for this backend the whole commit. */
  public final Histogram commitWriteSeconds = commitPart("write");

  public final Histogram snapSaveSeconds =
      histogram(
          "etcd_debugging_snap_save_total_duration_seconds",
          "Latency of saving snapshots.",
          milliseconds());
  public final Histogram snapMarshalSeconds =
      histogram(
          "etcd_debugging_snap_save_marshalling_duration_seconds",
          "Latency of encoding snapshots.",
          milliseconds());

  public final Gauge verifiedTimestampSeconds =
      gauge(
          "balsa_disk_verified_timestamp_seconds",
          "Unix time at which the last complete verification of the log and the store ended; 0 if there was none since the member started.");
  public final Gauge verifyIntervalSeconds =
      gauge("balsa_disk_verify_interval_seconds", "The value of --balsa-verify-interval.");

  DiskMetrics(CollectorRegistry registry) {
    super(registry);
  }

  private Histogram commitPart(String part) {
    return histogram(
        "etcd_debugging_disk_backend_commit_" + part + "_duration_seconds",
        "Latency of the " + part + " phase of backend commits.",
        milliseconds());
  }
}
