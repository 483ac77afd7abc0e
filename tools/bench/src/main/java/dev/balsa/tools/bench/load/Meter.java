package dev.balsa.tools.bench.load;

import dev.balsa.tools.bench.wire.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Counts what completes within the measured time. Written by one thread; {@link #soFar} may be read
 * by any thread, the rest only after the load has ended.
 */
public final class Meter {
  /** The maximum recorded latency; longer ones count as this. */
  private static final long MAX_LATENCY_NANOS = 600_000_000_000L;

  private static final int DIGITS = 3;
  private static final int MAX_ERROR_KINDS = 32;

  private final long fromNanos;
  private final long toNanos;
  private final Histogram latency = new Histogram(MAX_LATENCY_NANOS, DIGITS);
  private final Map<String, Long> errors = new TreeMap<>();
  private final AtomicLong soFar = new AtomicLong();
  private long done;

  /** Creates a meter for the time between two values of {@link System#nanoTime}. */
  public Meter(long fromNanos, long toNanos) {
    this.fromNanos = fromNanos;
    this.toNanos = toNanos;
  }

  public void record(long dueNanos, long nowNanos) {
    record(dueNanos, nowNanos, 1);
  }

  /** Counts several successes with the same latency. */
  void record(long dueNanos, long nowNanos, long count) {
    soFar.lazySet(soFar.get() + count);
    if (nowNanos >= fromNanos && nowNanos < toNanos) {
      done += count;
      long nanos = Math.min(Math.max(0, nowNanos - dueNanos), MAX_LATENCY_NANOS);
      latency.recordValueWithCount(nanos, count);
    }
  }

  void fail(Status status, long nowNanos) {
    if (nowNanos >= fromNanos && nowNanos < toNanos) {
      String text = status.toString();
      if (errors.size() < MAX_ERROR_KINDS || errors.containsKey(text)) {
        errors.merge(text, 1L, Long::sum);
      } else {
        errors.merge("other errors", 1L, Long::sum);
      }
    }
  }

  /** The number of successes so far, warm-up included. Thread-safe. */
  public long soFar() {
    return soFar.get();
  }

  /** The number of successes within the measured time. */
  public long done() {
    return done;
  }

  /** The latencies, in nanoseconds. */
  public Histogram latency() {
    return latency;
  }

  /** The number of failures within the measured time, by error message. */
  public Map<String, Long> errors() {
    return errors;
  }
}
