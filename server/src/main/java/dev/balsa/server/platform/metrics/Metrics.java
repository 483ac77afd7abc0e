package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.Writer;
import java.util.Collections;
import java.util.List;

/**
 * All metrics of one server. Thread-safe. Nothing here is static, so servers in one JVM have
 * separate metrics.
 */
public final class Metrics {

  private static final List<String> OF_THE_JVM = List.of("jvm", "process_", "go_");

  private final CollectorRegistry registry = new CollectorRegistry();

  /** Consensus, requests, health. */
  public final ServerMetrics server;

  /** The members of the cluster. */
  public final ClusterMetrics cluster;

  /** The log and the backend on disk. */
  public final DiskMetrics disk;

  /** The key space, its compaction and its watchers. */
  public final MvccMetrics mvcc;

  /** Leases. */
  public final LeaseMetrics lease;

  /** Scheduled backups. */
  public final BackupMetrics backup;

  /** The log archive beside the backups. */
  public final ArchiveMetrics archive;

  /** The storage engine. */
  public final RocksMetrics rocks;

  /** Scrapes. */
  public final ScrapeMetrics scrapes;

  /** Bytes to and from clients and peers. */
  public final NetworkMetrics network;

  /** gRPC calls by method and code. */
  public final RpcMetrics rpc;

  /** Creates metrics without call durations ({@code --metrics=basic}). */
  public Metrics() {
    this(false);
  }

  /**
   * @param extensive whether {@code grpc_server_handling_seconds} exists, a histogram for every
   *     method
   */
  public Metrics(boolean extensive) {
    server = new ServerMetrics(registry);
    cluster = new ClusterMetrics(registry);
    disk = new DiskMetrics(registry);
    mvcc = new MvccMetrics(registry);
    lease = new LeaseMetrics(registry);
    network = new NetworkMetrics(registry);
    rpc = new RpcMetrics(registry, extensive);
    backup = new BackupMetrics(registry);
    archive = new ArchiveMetrics(registry);
    rocks = new RocksMetrics(registry);
    scrapes = new ScrapeMetrics(registry);
    new RuntimeMetrics().register(registry);
  }

  /** Returns the registry, for embedding applications that add series or scrape in another way. */
  public CollectorRegistry registry() {
    return registry;
  }

  /**
   * Writes all metrics in Prometheus' text format 0.0.4. Takes milliseconds: not for an event loop.
   */
  public void write(Writer out) throws IOException {
    new TextWriter(out, false).write(registry.metricFamilySamples());
  }

  /** Like {@link #write}, without the metrics that describe the JVM and its process. */
  public void writeWithoutJvm(Writer out) throws IOException {
    List<MetricFamilySamples> own = Collections.list(registry.metricFamilySamples());
    own.removeIf(family -> OF_THE_JVM.stream().anyMatch(family.name::startsWith));
    new TextWriter(out, false).write(Collections.enumeration(own));
  }

  /** Writes all metrics as OpenMetrics 1.0.0. Takes milliseconds: not for an event loop. */
  public void writeOpenMetrics(Writer out) throws IOException {
    new TextWriter(out, true).write(registry.metricFamilySamples());
  }
}
