package dev.balsa.embedded;

import io.prometheus.client.Collector.MetricFamilySamples;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * One metric of a member with all its series, in Prometheus' data model.
 *
 * @param name for a counter, without the suffix {@code _total} of its samples
 * @param type such as {@code counter}, {@code gauge}, {@code histogram} or {@code summary}
 */
public record MetricFamily(String name, String type, String help, List<MetricSample> samples) {

  /**
   * The current value of one series.
   *
   * @param name the family's name, with a suffix such as {@code _bucket} if its type has one
   */
  public record MetricSample(String name, Map<String, String> labels, double value) {}

  /** Copies the list. */
  public MetricFamily {
    samples = List.copyOf(samples);
  }

  static MetricFamily of(MetricFamilySamples family) {
    String created = family.name + "_created"; // the library adds it, and etcd has none
    return new MetricFamily(
        family.name,
        family.type.name().toLowerCase(Locale.ROOT),
        family.help,
        family.samples.stream()
            .filter(sample -> !sample.name.equals(created))
            .map(MetricFamily::sample)
            .toList());
  }

  private static MetricSample sample(MetricFamilySamples.Sample sample) {
    Map<String, String> labels = new TreeMap<>();
    for (int i = 0; i < sample.labelNames.size(); i++) {
      labels.put(sample.labelNames.get(i), sample.labelValues.get(i));
    }
    return new MetricSample(sample.name, Collections.unmodifiableMap(labels), sample.value);
  }
}
