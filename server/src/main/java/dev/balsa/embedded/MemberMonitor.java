package dev.balsa.embedded;

import dev.balsa.server.BalsaServer;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import io.prometheus.client.Collector.MetricFamilySamples;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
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

  private static final String PAGE_WHILE_DOWN =
      "# TYPE " + HAS_LEADER + " gauge\n" + HAS_LEADER + " 0\n";

  private static final long QUERY_TIMEOUT_SECONDS = 10;

  private final Supplier<Optional<BalsaServer>> serving;
  private final SettingNames names;

  MemberMonitor(Supplier<Optional<BalsaServer>> serving) {
    this(serving, SettingNames.BUILDER);
  }

  MemberMonitor(Supplier<Optional<BalsaServer>> serving, SettingNames names) {
    this.serving = serving;
    this.names = names;
  }

  /** Returns what the member knows of its cluster, at once; empty unless it is running. */
  public Optional<ClusterReport> status() {
    return localStatus().map(status -> ClusterReport.of(status, names));
  }

  Optional<ClusterStatus> localStatus() {
    return read(server -> server.memberApi().membership().clusterStatus());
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
        .queryClusterStatus(status -> report.complete(ClusterReport.of(status, names)));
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
    var none = new MetricFamily.MetricSample(HAS_LEADER, Map.of(), 0);
    return read(MemberMonitor::families)
        .map(families -> families.stream().map(MetricFamily::of).toList())
        .orElse(
            List.of(
                new MetricFamily(HAS_LEADER, "gauge", "Whether a leader exists.", List.of(none))));
  }

  /** See {@link EmbeddedMember#metrics}. */
  Map<String, Double> valuesWithoutLabels() {
    Map<String, Double> values = new TreeMap<>();
    read(MemberMonitor::families).orElse(List.of()).stream()
        .flatMap(family -> family.samples.stream())
        .filter(sample -> sample.labelNames.isEmpty())
        .forEach(sample -> values.put(sample.name, sample.value));
    return Collections.unmodifiableMap(values);
  }

  /** Writes the {@link #metrics} in Prometheus' text format 0.0.4. */
  public void writeMetrics(Writer out) throws IOException {
    out.write(read(server -> page(server, true)).orElse(PAGE_WHILE_DOWN));
  }

  /**
   * Returns the {@link #metrics} in Prometheus' text format 0.0.4, without {@code jvm_*}, {@code
   * process_*} and {@code go_*}. Append it to the page of a registry that describes the JVM itself:
   * Prometheus drops or rejects a series that occurs twice.
   */
  public String scrapeWithoutJvm() {
    return read(server -> page(server, false)).orElse(PAGE_WHILE_DOWN);
  }

  /** Returns empty if the member is not running, or closes its store during the call. */
  private <T> Optional<T> read(Function<BalsaServer, T> reader) {
    Optional<BalsaServer> server = serving.get();
    try {
      return server.map(reader);
    } catch (RuntimeException e) {
      if (serving.get().equals(server)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static List<MetricFamilySamples> families(BalsaServer server) {
    return Collections.list(server.metrics().registry().metricFamilySamples());
  }

  private static String page(BalsaServer server, boolean withJvm) {
    StringWriter page = new StringWriter();
    try {
      if (withJvm) {
        server.metrics().write(page);
      } else {
        server.metrics().writeWithoutJvm(page);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return page.toString();
  }
}
