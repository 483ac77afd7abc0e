package dev.balsa.tools.bench.load;

import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The result of a load.
 *
 * @param seconds measured duration
 * @param operations number of successes; for watches the number of events
 * @param latency latencies in nanoseconds
 * @param errors number of failures by error message
 * @param usage processor time and memory
 */
public record LoadFigures(
    String name,
    double seconds,
    long operations,
    Histogram latency,
    Map<String, Long> errors,
    ProcessUsage usage) {
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double MICROS_PER_SECOND = 1e6;

  public double perSecond() {
    return operations / seconds;
  }

  public double millisAt(double percentile) {
    return latency.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
  }

  /** Processor time of the servers per operation, in microseconds; NaN if unknown. */
  public double serverMicros() {
    return usage.serverCpuSeconds() * MICROS_PER_SECOND / operations;
  }

  /** Processor time of the load generator per operation, in microseconds. */
  public double clientMicros() {
    return usage.clientCpuSeconds() * MICROS_PER_SECOND / operations;
  }

  public long failed() {
    return errors.values().stream().mapToLong(Long::longValue).sum();
  }
}
