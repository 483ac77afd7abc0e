package dev.balsa.spring.embedded;

import dev.balsa.embedded.MemberMonitor;
import dev.balsa.embedded.MetricFamily;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.PrometheusNaming;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adds the member's metrics to Micrometer's Prometheus registry, under the names that a server
 * gives them. They cannot be meters: Micrometer has none for a histogram that is counted elsewhere.
 */
final class PrometheusBridge implements MultiCollector, AutoCloseable {

  private static final System.Logger LOG = System.getLogger(PrometheusBridge.class.getName());

  private static final List<String> PREFIXES = List.of("etcd_", "balsa_", "grpc_server_", "os_fd_");

  /** What the alerts and the dashboard use of the JVM. Micrometer describes the rest. */
  private static final Set<String> OF_THE_JVM =
      Set.of(
          "jvm_gc_collection_seconds",
          "jvm_memory_bytes_committed",
          "jvm_memory_bytes_max",
          "jvm_memory_bytes_used",
          "jvm_threads_current",
          "jvm_threads_deadlocked",
          "process_cpu_seconds",
          "process_resident_memory_bytes",
          "process_start_time_seconds");

  private final MemberMonitor member;
  private final PrometheusRegistry registry;
  private volatile boolean metersChanged = true;

  // Guarded by this.
  private Set<String> applicationNames = Set.of();
  private boolean listingNames;

  private PrometheusBridge(MemberMonitor member, PrometheusRegistry registry) {
    this.member = member;
    this.registry = registry;
  }

  static PrometheusBridge register(MemberMonitor member, PrometheusMeterRegistry meters) {
    PrometheusBridge bridge = new PrometheusBridge(member, meters.getPrometheusRegistry());
    meters.config().onMeterAdded(meter -> bridge.metersChanged = true);
    bridge.registry.register(bridge);
    return bridge;
  }

  @Override
  public synchronized MetricSnapshots collect() {
    if (listingNames) {
      return MetricSnapshots.of();
    }
    try {
      if (metersChanged) {
        listApplicationNames();
      }
      return new MetricSnapshots(
          member.metrics().stream()
              .filter(this::isExported)
              .map(PrometheusConverter::convert)
              .toList());
    } catch (RuntimeException e) { // the application's own metrics must still be served
      metersChanged = true;
      LOG.log(System.Logger.Level.ERROR, "cannot collect the member's metrics", e);
      return MetricSnapshots.of();
    }
  }

  /** A name that occurs twice fails the whole scrape, and only a scrape tells the names. */
  private void listApplicationNames() {
    metersChanged = false;
    listingNames = true;
    try {
      applicationNames =
          registry.scrape().stream()
              .map(metric -> metric.getMetadata().getPrometheusName())
              .collect(Collectors.toSet());
    } finally {
      listingNames = false;
    }
  }

  private boolean isExported(MetricFamily family) {
    String name = family.name();
    return (PREFIXES.stream().anyMatch(name::startsWith) || OF_THE_JVM.contains(name))
        && !applicationNames.contains(PrometheusNaming.sanitizeMetricName(name));
  }

  @Override
  public void close() {
    registry.unregister(this);
  }
}
