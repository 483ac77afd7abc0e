package dev.balsa.tools.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/** Runs the phases of a load: waits, reports progress, and reads the resource usage. */
final class Stopwatch {
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MAX_COUNTED_SECONDS = 86_400;

  private final LoadPlan plan;
  private final long startNanos;
  private final long fromNanos;
  private final long toNanos;
  private final List<Meter> meters = new ArrayList<>();
  private ProcessUsage usage;
  private double seconds;

  Stopwatch(LoadPlan plan, long startNanos) {
    this.plan = plan;
    this.startNanos = startNanos;
    boolean counted = plan.count() > 0;
    fromNanos = counted ? startNanos : startNanos + nanos(plan.warmupSeconds());
    toNanos = fromNanos + nanos(counted ? MAX_COUNTED_SECONDS : plan.seconds());
  }

  private static long nanos(double seconds) {
    return (long) (seconds * 1e9);
  }

  /** Creates a meter that contributes to the result. */
  Meter meter() {
    Meter made = uncountedMeter();
    meters.add(made);
    return made;
  }

  Meter uncountedMeter() {
    return new Meter(fromNanos, toNanos);
  }

  private long soFar() {
    return meters.stream().mapToLong(Meter::soFar).sum();
  }

  /**
   * Returns at the end of the measured time, or when all counted operations are complete.
   *
   * @throws IOException if the load failed
   */
  void run(CompletableFuture<?> all, LoadProgress progress)
      throws IOException, InterruptedException {
    boolean over = phase("warm-up", startNanos, fromNanos, all, progress);
    ProcessUsage before = ProcessUsage.now(plan.serverPids());
    if (!over) {
      phase("measuring", Math.max(startNanos, fromNanos), toNanos, all, progress);
    }
    seconds = (Math.min(System.nanoTime(), toNanos) - fromNanos) / 1e9;
    usage = ProcessUsage.now(plan.serverPids()).since(before);
  }

  private boolean phase(
      String name, long begin, long end, CompletableFuture<?> all, LoadProgress progress)
      throws IOException, InterruptedException {
    long reported = Math.max(begin, System.nanoTime());
    long reportedCount = soFar();
    while (true) {
      long wait = Math.min(REPORT_NANOS, end - System.nanoTime());
      if (wait <= 0) {
        return false;
      }
      try {
        all.get(wait, TimeUnit.NANOSECONDS);
        return true;
      } catch (ExecutionException e) {
        throw new IOException(e.getCause().getMessage(), e);
      } catch (TimeoutException stillRunning) {
        long now = System.nanoTime();
        long count = soFar();
        double left = plan.count() > 0 ? -1 : (end - now) / 1e9;
        progress.report(name, left, (count - reportedCount) * 1e9 / Math.max(1, now - reported));
        reported = now;
        reportedCount = count;
      }
    }
  }

  /** The result; call it after everything has completed. */
  LoadFigures figures(String name) {
    Histogram latency = new Histogram(meters.get(0).latency());
    latency.reset();
    Map<String, Long> errors = new TreeMap<>();
    long done = 0;
    for (Meter meter : meters) {
      latency.add(meter.latency());
      meter.errors().forEach((text, count) -> errors.merge(text, count, Long::sum));
      done += meter.done();
    }
    return new LoadFigures(name, seconds, done, latency, errors, usage);
  }
}
