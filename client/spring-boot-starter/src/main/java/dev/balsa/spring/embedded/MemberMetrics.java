package dev.balsa.spring.embedded;

import dev.balsa.embedded.ClusterReport;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.EmbeddedState;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The main metrics of the member. Gauges have no value while it is not running. */
final class MemberMetrics implements MeterBinder {

  /** One scrape reads the member's metrics once. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final String PREFIX = "balsa.member.";

  /**
   * @param source the name in the server's {@code /metrics}
   */
  private record Metric(String name, String source, String description) {}

  private static final List<Metric> GAUGES =
      List.of(
          new Metric("has.leader", "etcd_server_has_leader", "Whether the member knows a leader"),
          new Metric("is.leader", "etcd_server_is_leader", "Whether the member is the leader"),
          new Metric("is.observer", "etcd_server_is_learner", "Whether the member has no vote"),
          new Metric("proposals.pending", "etcd_server_proposals_pending", "Writes in progress"),
          new Metric("store.bytes", "etcd_mvcc_db_total_size_in_bytes", "Size of the store"),
          new Metric("quota.bytes", "etcd_server_quota_backend_bytes", "Size limit of the store"),
          new Metric("heap.bytes", "balsa_heap_used_bytes", "Heap for keys, leases and watchers"),
          new Metric("heap.share.bytes", "balsa_heap_share_bytes", "Limit of that heap"),
          new Metric("keys", "etcd_debugging_mvcc_keys_total", "Number of keys"),
          new Metric("revision", "etcd_debugging_mvcc_current_revision", "Current revision"),
          new Metric("watchers", "etcd_debugging_mvcc_watcher_total", "Number of watchers"));

  private static final List<Metric> COUNTERS =
      List.of(
          new Metric("leader.changes", "etcd_server_leader_changes_seen_total", "Leader changes"),
          new Metric("proposals.failed", "etcd_server_proposals_failed_total", "Failed writes"),
          new Metric("puts", "etcd_mvcc_put_total", "Puts that the member has applied"),
          new Metric("ranges", "etcd_mvcc_range_total", "Reads that the member has served"));

  private final EmbeddedMember member;
  private Map<String, Double> values = Map.of();
  private long readNanos;

  MemberMetrics(EmbeddedMember member) {
    this.member = member;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder(PREFIX + "running", () -> member.state() == EmbeddedState.RUNNING ? 1 : 0)
        .description("Whether the member serves clients")
        .register(registry);
    Gauge.builder(PREFIX + "failures.tolerated", () -> ofCluster(ClusterReport::failuresTolerated))
        .description("How many more voters may fail before writes stop")
        .register(registry);
    Gauge.builder(PREFIX + "alarms", () -> ofCluster(cluster -> cluster.alarms().size()))
        .description("Problems of the cluster that need an operator")
        .register(registry);
    for (Metric each : GAUGES) {
      Gauge.builder(PREFIX + each.name(), () -> values().getOrDefault(each.source(), Double.NaN))
          .description(each.description())
          .register(registry);
    }
    for (Metric each : COUNTERS) {
      FunctionCounter.builder(
              PREFIX + each.name(), this, self -> self.values().getOrDefault(each.source(), 0.0))
          .description(each.description())
          .register(registry);
    }
  }

  private Number ofCluster(Function<ClusterReport, Number> figure) {
    return member.monitor().status().map(figure).orElse(Double.NaN);
  }

  private synchronized Map<String, Double> values() {
    long now = Clock.SYSTEM.monotonicTime();
    if (values.isEmpty() || now - readNanos > MAX_AGE_NANOS) {
      values = member.metrics();
      readNanos = now;
    }
    return values;
  }
}
