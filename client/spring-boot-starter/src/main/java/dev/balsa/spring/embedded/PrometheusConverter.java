package dev.balsa.spring.embedded;

import dev.balsa.embedded.MetricFamily;
import dev.balsa.embedded.MetricFamily.MetricSample;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Converts the member's metrics to the model of the Prometheus client that Micrometer uses. */
final class PrometheusConverter {

  private static final String BOUND = "le";

  private PrometheusConverter() {}

  static MetricSnapshot convert(MetricFamily family) {
    String name = family.name();
    MetricMetadata metadata =
        new MetricMetadata(name.replaceFirst("_(total|info)$", ""), family.help());
    // Some of etcd's gauges have suffixes that this client allows only for other types.
    String type =
        name.endsWith("_total") ? "counter" : name.endsWith("_info") ? "info" : family.type();
    return switch (type) {
      case "counter" -> new CounterSnapshot(metadata, points(family, PrometheusConverter::counter));
      case "histogram" ->
          new HistogramSnapshot(metadata, points(family, PrometheusConverter::histogram));
      case "summary" -> new SummarySnapshot(metadata, points(family, PrometheusConverter::summary));
      case "info" ->
          new InfoSnapshot(
              metadata, points(family, (labels, samples) -> new InfoDataPointSnapshot(labels)));
      default -> new GaugeSnapshot(metadata, points(family, PrometheusConverter::gauge));
    };
  }

  /** Returns one data point for each combination of labels. */
  private static <T> List<T> points(
      MetricFamily family, BiFunction<Labels, List<MetricSample>, T> point) {
    Map<Labels, List<MetricSample>> groups = new LinkedHashMap<>();
    for (MetricSample sample : family.samples()) {
      Labels.Builder labels = Labels.builder();
      sample.labels().entrySet().stream()
          .filter(label -> !label.getKey().equals(BOUND))
          .forEach(label -> labels.label(label.getKey(), label.getValue()));
      groups.computeIfAbsent(labels.build(), any -> new ArrayList<>()).add(sample);
    }
    return groups.entrySet().stream()
        .map(group -> point.apply(group.getKey(), group.getValue()))
        .toList();
  }

  private static CounterDataPointSnapshot counter(Labels labels, List<MetricSample> samples) {
    return new CounterDataPointSnapshot(Math.max(0, samples.get(0).value()), labels, null, 0);
  }

  private static GaugeDataPointSnapshot gauge(Labels labels, List<MetricSample> samples) {
    return new GaugeDataPointSnapshot(samples.get(0).value(), labels, null);
  }

  /** The member's buckets are cumulative, and this model's are not. */
  private static HistogramDataPointSnapshot histogram(Labels labels, List<MetricSample> samples) {
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    long below = 0;
    for (MetricSample sample : samples) {
      String bound = sample.labels().get(BOUND);
      if (bound != null) {
        long count = (long) sample.value();
        buckets.bucket(Double.parseDouble(bound.replace("Inf", "Infinity")), count - below);
        below = count;
      }
    }
    return new HistogramDataPointSnapshot(
        buckets.build(), value(samples, "_sum"), labels, Exemplars.EMPTY, 0);
  }

  private static SummaryDataPointSnapshot summary(Labels labels, List<MetricSample> samples) {
    long count = (long) value(samples, "_count");
    return new SummaryDataPointSnapshot(
        count, value(samples, "_sum"), Quantiles.EMPTY, labels, Exemplars.EMPTY, 0);
  }

  private static double value(List<MetricSample> samples, String suffix) {
    return samples.stream()
        .filter(sample -> sample.name().endsWith(suffix))
        .findFirst()
        .orElseThrow()
        .value();
  }
}
