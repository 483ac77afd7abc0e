package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.function.Supplier;

/**
 * Labelled gauges whose label combinations and values are read at each scrape; combinations that
 * the source no longer returns disappear. Exports nothing until {@link #from} is called.
 */
public final class SampledFamily extends Collector {

  /**
   * One gauge.
   *
   * @param labels the label values, in the order of their names
   */
  public record Reading(List<String> labels, double value) {}

  private final String name;
  private final String help;
  private final List<String> labelNames;
  private volatile Supplier<List<Reading>> source = List::of;

  SampledFamily(CollectorRegistry registry, String name, String help, String... labelNames) {
    this.name = name;
    this.help = help;
    this.labelNames = List.of(labelNames);
    register(registry);
  }

  /** Sets the source of the values, which is called by the threads that scrape. */
  public void from(Supplier<List<Reading>> newSource) {
    source = newSource;
  }

  /** Exports only this combination of labels, with the value 1. */
  public void only(String... labels) {
    List<Reading> one = List.of(new Reading(List.of(labels), 1));
    source = () -> one;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    GaugeMetricFamily family = new GaugeMetricFamily(name, help, labelNames);
    source.get().forEach(reading -> family.addMetric(reading.labels(), reading.value()));
    return List.of(family);
  }
}
