package dev.balsa.server.platform.metrics;

import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;

/** The series about one subject, each of them a field of the subclass. */
abstract class Series {

  private final CollectorRegistry registry;

  Series(CollectorRegistry registry) {
    this.registry = registry;
  }

  /**
   * Creates a counter; a name without {@code _total} must also be listed in {@link
   * TextWriter#BARE_COUNTERS}.
   */
  final Counter counter(String name, String help, String... labels) {
    return Counter.build(name, help).labelNames(labels).withoutExemplars().register(registry);
  }

  final Gauge gauge(String name, String help, String... labels) {
    return Gauge.build(name, help).labelNames(labels).register(registry);
  }

  final SampledGauge sampled(String name, String help) {
    return new SampledGauge(registry, name, help);
  }

  final SampledFamily sampledFamily(String name, String help, String... labels) {
    return new SampledFamily(registry, name, help, labels);
  }

  final Histogram histogram(String name, String help, double[] buckets, String... labels) {
    return Histogram.build(name, help)
        .buckets(buckets)
        .labelNames(labels)
        .withoutExemplars()
        .register(registry);
  }

  // The bucket bounds that etcd's histograms use.

  /** 1 ms to 8.192 s: requests, fsyncs, commits. */
  static double[] milliseconds() {
    return doubling(0.001, 14);
  }

  /** 0.1 ms to 52 s: applying entries. */
  static double[] tenthsOfMilliseconds() {
    return doubling(0.0001, 20);
  }

  /** Returns {@code count} bounds, each twice the previous one. */
  static double[] doubling(double first, int count) {
    double[] bounds = new double[count];
    double bound = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = bound;
      bound *= 2;
    }
    return bounds;
  }
}
