package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import java.io.IOException;
import java.io.Writer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The status and the metrics of an embedded member, for the application's own monitoring. Needs
 * neither a client port, a user nor a quorum. Thread-safe.
 */
public final class MemberMonitor {

  /**
   * The only metric of a member that is down. Its host still answers scrapes, so alerts need it.
   */
  private static final String HAS_LEADER = "etcd_server_has_leader";

  private static final long QUERY_TIMEOUT_SECONDS = 10;

  private final Supplier<Optional<BalsaServer>> serving;

  MemberMonitor(Supplier<Optional<BalsaServer>> serving) {
    this.serving = serving;
  }

  /** Returns what the member knows of its cluster, at once; empty unless it is running. */
  public Optional<ClusterReport> status() {
    return serving
        .get()
        .map(server -> ClusterReport.of(server.memberApi().membership().clusterStatus()));
  }

  /**
   * Like {@link #status}, but first asks the connected members for their progress, and the leader
   * for what it waits for. Blocks for at most 10 s.
   */
  public Optional<ClusterReport> queryStatus() throws InterruptedException {
    Optional<BalsaServer> server = serving.get();
    if (server.isEmpty()) {
      return Optional.empty();
    }
    CompletableFuture<ClusterReport> report = new CompletableFuture<>();
    server
        .get()
        .memberApi()
        .membership()
        .queryClusterStatus(status -> report.complete(ClusterReport.of(status)));
    try {
      return Optional.of(report.get(QUERY_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    } catch (TimeoutException | ExecutionException unanswered) {
      return status();
    }
  }

  /**
   * Returns all metrics of {@code /metrics}. A member that is not running has only {@code
   * etcd_server_has_leader}, which is 0. Takes milliseconds.
   */
  public List<MetricFamily> metrics() {
    Optional<BalsaServer> server = serving.get();
    if (server.isEmpty()) {
      var none = new MetricFamily.MetricSample(HAS_LEADER, Map.of(), 0);
      return List.of(
          new MetricFamily(HAS_LEADER, "gauge", "Whether a leader exists.", List.of(none)));
    }
    return Collections.list(server.get().metrics().registry().metricFamilySamples()).stream()
        .map(MetricFamily::of)
        .toList();
  }

  /** Writes the {@link #metrics} in Prometheus' text format 0.0.4. */
  public void writeMetrics(Writer out) throws IOException {
    Optional<BalsaServer> server = serving.get();
    if (server.isPresent()) {
      server.get().metrics().write(out);
    } else {
      out.write("# TYPE " + HAS_LEADER + " gauge\n" + HAS_LEADER + " 0\n");
    }
  }
}
