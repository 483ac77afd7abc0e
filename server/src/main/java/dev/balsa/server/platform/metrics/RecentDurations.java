package dev.balsa.server.platform.metrics;

import io.prometheus.client.Histogram;
import java.util.List;

/**
 * Statistics of durations since the previous call, derived from cumulative histograms. For use by
 * one thread.
 */
public final class RecentDurations {

  private static final double HIGH = 0.99;

  /**
   * Durations since the previous call.
   *
   * @param highSeconds the 99th percentile, as precise as the buckets allow; 0 if there were none
   */
  public record Summary(double count, double meanSeconds, double highSeconds) {}

  private final List<Histogram.Child> parts;
  private final double[] bounds = Series.milliseconds();
  private double[] buckets = new double[bounds.length + 1];
  private double sum;

  private RecentDurations(List<Histogram.Child> parts) {
    this.parts = parts;
    Summary unused = sinceLastCall();
  }

  /** Returns the durations of successful requests of these types, by etcd's names. */
  public static RecentDurations ofRequests(ServerMetrics metrics, String... types) {
    return new RecentDurations(
        java.util.Arrays.stream(types)
            .map(type -> metrics.requestSeconds.labels(type, "true"))
            .toList());
  }

  /** Returns the durations of the log's fsyncs. */
  public static RecentDurations ofSyncs(DiskMetrics metrics) {
    return new RecentDurations(List.of(metrics.walFsyncSeconds.labels()));
  }

  /** Returns the statistics since the previous call, and starts a new period. */
  public Summary sinceLastCall() {
    double[] now = new double[buckets.length];
    double nowSum = 0;
    for (Histogram.Child part : parts) {
      Histogram.Child.Value value = part.get();
      nowSum += value.sum;
      for (int i = 0; i < now.length; i++) {
        now[i] += value.buckets[i];
      }
    }
    double[] recent = new double[now.length];
    for (int i = 0; i < now.length; i++) {
      recent[i] = now[i] - buckets[i];
    }
    double count = recent[recent.length - 1];
    Summary summary =
        new Summary(count, count > 0 ? (nowSum - sum) / count : 0, quantile(recent, count));
    buckets = now;
    sum = nowSum;
    return summary;
  }

  /** Interpolates linearly within a bucket. */
  private double quantile(double[] cumulative, double count) {
    double rank = HIGH * count;
    for (int i = 0; count > 0 && i < bounds.length; i++) {
      if (cumulative[i] >= rank) {
        double below = i == 0 ? 0 : cumulative[i - 1];
        double floor = i == 0 ? 0 : bounds[i - 1];
        return floor + (bounds[i] - floor) * (rank - below) / (cumulative[i] - below);
      }
    }
    return count > 0 ? bounds[bounds.length - 1] : 0;
  }
}
