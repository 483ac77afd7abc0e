package dev.balsa.server.platform.metrics;

import io.prometheus.client.Histogram;
import java.util.Arrays;

/**
 * Durations of one kind of request, by success. The series are looked up once, so that each request
 * only pays for an addition. Thread-safe.
 */
public final class KindMetrics {

  private static final double NANOS_PER_SECOND = 1e9;

  private final Histogram seconds;
  private final String[] kind;

  /** Null until the first observation, as in etcd, because a histogram has many lines. */
  private volatile Histogram.Child succeeded;

  private volatile Histogram.Child failed;

  /**
   * @param kind values of all labels but the last one, which is {@code success}
   */
  KindMetrics(Histogram seconds, String... kind) {
    this.seconds = seconds;
    this.kind = kind;
  }

  /** Records the duration of a request. */
  public void took(boolean success, long nanos) {
    Histogram.Child child = success ? succeeded : failed;
    if (child == null) {
      String[] labels = Arrays.copyOf(kind, kind.length + 1);
      labels[kind.length] = Boolean.toString(success);
      child = seconds.labels(labels);
      if (success) {
        succeeded = child;
      } else {
        failed = child;
      }
    }
    child.observe(nanos / NANOS_PER_SECOND);
  }
}
