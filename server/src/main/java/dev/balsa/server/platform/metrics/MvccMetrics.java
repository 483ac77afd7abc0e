package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;

/**
 * {@code etcd_mvcc_*} and {@code etcd_debugging_mvcc_*}: the key space, its compaction and its
 * watchers.
 */
public final class MvccMetrics extends Series {

  public final Counter ranges = counter("etcd_mvcc_range_total", "Ranges seen by this member.");
  public final Counter puts = counter("etcd_mvcc_put_total", "Puts seen by this member.");
  public final Counter deletes = counter("etcd_mvcc_delete_total", "Deletes seen by this member.");
  public final Counter txns = counter("etcd_mvcc_txn_total", "Transactions seen by this member.");
  public final SampledGauge dbTotalSizeBytes =
      sampled("etcd_mvcc_db_total_size_in_bytes", "Bytes that the store takes on disk.");
  public final SampledGauge dbTotalSizeInUseBytes =
      sampled("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the store that hold live data.");
  public final SampledGauge dbOpenReadTransactions =
      sampled("etcd_mvcc_db_open_read_transactions", "Reads open in the backend.");

  /** Seconds. */
  public final Histogram hashSeconds =
      histogram(
          "etcd_mvcc_hash_duration_seconds", "Latency of hashing the store.", doubling(0.01, 15));

  /** Seconds. */
  public final Histogram hashRevSeconds =
      histogram(
          "etcd_mvcc_hash_rev_duration_seconds",
          "Latency of hashing the store up to a revision.",
          doubling(0.01, 15));

  public final SampledGauge keys = sampled("etcd_debugging_mvcc_keys_total", "Keys in the store.");
  public final SampledGauge currentRevision =
      sampled("etcd_debugging_mvcc_current_revision", "The current revision.");
  public final SampledGauge compactRevision =
      sampled("etcd_debugging_mvcc_compact_revision", "The compacted revision.");
  public final Gauge totalPutSizeBytes =
      gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes put as seen by this member.");

  /** Events sent to watchers. */
  public final Counter events =
      counter("etcd_debugging_mvcc_events_total", "Events sent by this member.");

  public final SampledGauge pendingEvents =
      sampled("etcd_debugging_mvcc_pending_events_total", "Events waiting to be sent.");
  public final SampledGauge watchers = sampled("etcd_debugging_mvcc_watcher_total", "Watchers.");
  public final SampledGauge watchStreams =
      sampled("etcd_debugging_mvcc_watch_stream_total", "Watch streams.");

  /** Watchers that are behind: unsynced ones and those whose stream is not ready. */
  public final SampledGauge slowWatchers =
      sampled("etcd_debugging_mvcc_slow_watcher_total", "Unsynced (slow) watchers.");

  /** Whole milliseconds of each deletion batch, the sleep between batches not included. */
  public final Histogram compactionPauseMillis =
      histogram(
          "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
          "Store pause per compaction batch.",
          doubling(1, 13));

  /** Milliseconds of a whole compaction. */
  public final Histogram compactionTotalMillis =
      histogram(
          "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
          "Total duration of a compaction.",
          doubling(100, 14));

  public final Counter compactionKeys =
      counter("etcd_debugging_mvcc_db_compaction_keys_total", "Revisions compacted away.");

  /** Unix time in seconds of the last compaction. */
  public final SampledGauge compactionLast =
      sampled("etcd_debugging_mvcc_db_compaction_last", "The unix time of the last compaction.");

  /** Milliseconds. */
  public final Histogram indexCompactionPauseMillis =
      histogram(
          "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
          "Index pause per compaction.",
          doubling(0.5, 14));

  /** Seconds from having events to passing them to the stream. */
  public final Histogram watchSendSeconds = sendLoop("watch_stream");

  /** The same, divided by the number of events. */
  public final Histogram watchSendPerEventSeconds = sendLoop("watch_stream", "_per_event");

  /** Seconds to pass the response to a create or cancel request to the stream. */
  public final Histogram watchControlSeconds = sendLoop("control_stream");

  /** Seconds to pass a progress notification to the stream. */
  public final Histogram watchProgressSeconds = sendLoop("progress");

  /** Set while the store is rewritten because encryption was enabled, re-keyed or disabled. */
  public final Gauge revisionsToRewrite =
      gauge(
          "balsa_encryption_revisions_to_rewrite",
          "Revisions not yet rewritten with the current encryption settings; at 0, the"
              + " previous key is no longer needed.");

  MvccMetrics(CollectorRegistry registry) {
    super(registry);
  }

  /**
   * Counts a transaction by its operations. As in etcd, a transaction with a single operation
   * counts as that operation only.
   */
  public void transaction(int rangeOps, int putOps, int deleteOps) {
    ranges.inc(rangeOps);
    puts.inc(putOps);
    deletes.inc(deleteOps);
    if (rangeOps + putOps + deleteOps > 1) {
      txns.inc();
    }
  }

  private Histogram sendLoop(String part) {
    return sendLoop(part, "");
  }

  private Histogram sendLoop(String part, String suffix) {
    return histogram(
        "etcd_debugging_server_watch_send_loop_" + part + "_duration" + suffix + "_seconds",
        "Latency of passing messages to a watch stream.",
        milliseconds());
  }
}
