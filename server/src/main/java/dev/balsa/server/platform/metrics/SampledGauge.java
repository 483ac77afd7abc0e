package dev.balsa.server.platform.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.GaugeMetricFamily;
import java.util.List;
import java.util.function.DoubleSupplier;

/**
 * A gauge whose value is read from its source at each scrape, so that hot paths need not update it.
 *
 * <p>Exports 0 until {@link #from} is called. The source must be callable from any thread.
 */
public final class SampledGauge extends Collector {

  private final String name;
  private final String help;
  private volatile DoubleSupplier source = () -> 0;

  SampledGauge(CollectorRegistry registry, String name, String help) {
    this.name = name;
    this.help = help;
    register(registry);
  }

  /** Sets the source of the value. */
  public void from(DoubleSupplier newSource) {
    source = newSource;
  }

  /** Returns the current value. */
  public double get() {
    return source.getAsDouble();
  }

  /** Sets a constant value. */
  public void set(double value) {
    source = () -> value;
  }

  @Override
  public List<MetricFamilySamples> collect() {
    return List.of(new GaugeMetricFamily(name, help, source.getAsDouble()));
  }
}
