package dev.balsa.server.api.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.metrics.RecentDurations;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Samples some of the member's metrics every {@value #INTERVAL_SECONDS} seconds and keeps the last
 * minutes, so that the console has charts without Prometheus.
 */
final class MetricsHistory implements Agent {

  private static final Log LOG = Log.of(MetricsHistory.class);
  private static final int INTERVAL_SECONDS = 5;
  private static final long INTERVAL_NANOS = INTERVAL_SECONDS * 1_000_000_000L;

  /** 15 minutes. */
  private static final int MAX_SAMPLES = 180;

  private final ClusterView cluster;
  private final ReadApi reads;
  private final MaintenanceApi maintenance;
  private final Metrics metrics;
  private final Clock clock;
  private final RecentDurations writeDurations;
  private final RecentDurations readDurations;
  private final RecentDurations syncs;
  private double eventsBefore;
  private long lastNanos;
  private long nextNanos;

  /** Guarded by itself. */
  private final ArrayDeque<Map<String, Double>> samples = new ArrayDeque<>();

  MetricsHistory(
      ClusterView cluster,
      ReadApi reads,
      MaintenanceApi maintenance,
      Metrics metrics,
      Clock clock) {
    this.cluster = cluster;
    this.reads = reads;
    this.maintenance = maintenance;
    this.metrics = metrics;
    this.clock = clock;
    this.writeDurations = RecentDurations.ofRequests(metrics.server, "Put", "DeleteRange", "Txn");
    this.readDurations = RecentDurations.ofRequests(metrics.server, "Range");
    this.syncs = RecentDurations.ofSyncs(metrics.disk);
    this.eventsBefore = metrics.mvcc.events.get();
    this.lastNanos = clock.nanoTime();
    this.nextNanos = lastNanos + INTERVAL_NANOS;
  }

  @Override
  public String name() {
    return "balsa-figures";
  }

  @Override
  public int doWork(long nowNanos) {
    if (nowNanos - nextNanos < 0) {
      return 0;
    }
    Map<String, Double> sample = sample((nowNanos - lastNanos) / 1e9);
    synchronized (samples) {
      samples.add(sample);
      if (samples.size() > MAX_SAMPLES) {
        samples.remove();
      }
    }
    lastNanos = nowNanos;
    nextNanos = nowNanos + INTERVAL_NANOS;
    return 1;
  }

  private Map<String, Double> sample(double seconds) {
    long wallMillis = clock.wallMillis();
    long revision = reads.view().revision();
    ConsensusStatus status = cluster.status();
    double events = metrics.mvcc.events.get();
    Map<String, Double> sample = new LinkedHashMap<>();
    sample.put("time_ms", (double) wallMillis);
    add(sample, "write", writeDurations.sinceLastCall(), seconds);
    add(sample, "read", readDurations.sinceLastCall(), seconds);
    add(sample, "sync", syncs.sinceLastCall(), seconds);
    sample.put("events_per_second", (events - eventsBefore) / seconds);
    sample.put("pending_requests", metrics.server.proposalsPending.get());
    sample.put("unapplied_entries", (double) status.committedIndex() - status.appliedIndex());
    sample.put("pending_events", metrics.mvcc.pendingEvents.get());
    sample.put("store_bytes", (double) maintenance.storeSizeBytes());
    sample.put("revision", (double) revision);
    eventsBefore = events;
    return sample;
  }

  private static void add(
      Map<String, Double> sample, String what, RecentDurations.Summary summary, double seconds) {
    sample.put(what + "s_per_second", summary.count() / seconds);
    sample.put(what + "_mean_ms", summary.meanSeconds() * 1e3);
    sample.put(what + "_p99_ms", summary.highSeconds() * 1e3);
  }

  /** All samples, oldest first: one list of numbers per metric. */
  JsonObject toJson() {
    JsonObject series = new JsonObject();
    synchronized (samples) {
      for (Map<String, Double> sample : samples) {
        sample.forEach(
            (name, value) -> {
              if (!series.has(name)) {
                series.add(name, new JsonArray());
              }
              series.getAsJsonArray(name).add(rounded(value));
            });
      }
    }
    JsonObject json = new JsonObject();
    json.addProperty("interval_ms", INTERVAL_SECONDS * 1_000);
    json.add("series", series);
    return json;
  }

  /** Rounds to three decimal places; integers have none. */
  private static Number rounded(double value) {
    double thousandths = Math.rint(value * 1e3) / 1e3;
    return thousandths == Math.rint(thousandths) ? (Number) (long) thousandths : thousandths;
  }

  @Override
  public long deadlineNanos() {
    return nextNanos;
  }

  @Override
  public void onFailure(Throwable cause) {
    LOG.error("failed to sample metrics for the console; its charts stop updating", cause);
  }

  @Override
  public void onClose() {
    // nothing is open
  }
}
