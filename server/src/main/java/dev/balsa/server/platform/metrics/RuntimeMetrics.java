package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.hotspot.BufferPoolsExports;
import io.prometheus.client.hotspot.ClassLoadingExports;
import io.prometheus.client.hotspot.GarbageCollectorExports;
import io.prometheus.client.hotspot.MemoryPoolsExports;
import io.prometheus.client.hotspot.StandardExports;
import io.prometheus.client.hotspot.ThreadExports;
import io.prometheus.client.hotspot.VersionInfoExports;
import java.util.Collections;
import java.util.List;

/**
 * Metrics that no part of the server updates: {@code process_*}, {@code jvm_*}, {@code go_*} and
 * those of etcd's old store. Allocation tracking is left out, because it registers listeners that
 * outlive the server.
 *
 * <p>They are created at the first scrape: the start does not need them, and the JVM's beans take
 * longer to load than all other series together.
 */
final class RuntimeMetrics extends Collector {

  /** Null until the first scrape. */
  private CollectorRegistry parts;

  @Override
  public List<MetricFamilySamples> collect() {
    return Collections.list(parts().metricFamilySamples());
  }

  private synchronized CollectorRegistry parts() {
    if (parts == null) {
      parts = new CollectorRegistry();
      parts.register(new StandardExports());
      parts.register(new MemoryPoolsExports());
      parts.register(new BufferPoolsExports());
      parts.register(new GarbageCollectorExports());
      parts.register(new ThreadExports());
      parts.register(new ClassLoadingExports());
      parts.register(new VersionInfoExports());
      parts.register(new GoMetrics());
      new LegacyMetrics(parts);
    }
    return parts;
  }
}
