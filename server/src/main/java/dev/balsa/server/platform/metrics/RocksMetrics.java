package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.GaugeMetricFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * {@code balsa_rocksdb_*}: RocksDB's own properties as gauges, read at each scrape. Exports nothing
 * until {@link #from} is called.
 */
public final class RocksMetrics extends Collector {

  private static final String PREFIX = "balsa_rocksdb_";

  private volatile Supplier<Map<String, Long>> source = Map::of;

  RocksMetrics(CollectorRegistry registry) {
    register(registry);
  }

  /**
   * Sets the source of the values.
   *
   * @param newSource values by RocksDB's property names without their prefix, such as {@code
   *     block-cache-usage}
   */
  public void from(Supplier<Map<String, Long>> newSource) {
    source = newSource;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    List<MetricFamilySamples> all = new ArrayList<>();
    new TreeMap<>(source.get())
        .forEach(
            (property, value) ->
                all.add(
                    new GaugeMetricFamily(
                        PREFIX + property.replace('-', '_'),
                        "RocksDB property " + property + ", over all column families.",
                        value)));
    return all;
  }
}
