package dev.balsa.server.platform.env;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Starts a concurrent garbage collection at intervals, which keeps the heap of a busy server at
 * about twice its live data.
 *
 * <p>By itself, G1 marks only when the heap is nearly full, and then counts the garbage as used
 * when it decides on the heap's size. So every cycle enlarges the heap, up to its limit. G1's own
 * periodic collection does not help, because any young collection postpones it.
 *
 * <p>Only the launcher switches this on, together with {@code -XX:+ExplicitGCInvokesConcurrent};
 * without that, each collection would stop the server. An embedded member never does it.
 */
public final class PeriodicCollection implements AutoCloseable {

  private static final String INTERVAL_PROPERTY = "balsa.gc.interval.seconds";

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "balsa-gc"));

  /** Starts the collections if the launcher has set their interval. */
  public PeriodicCollection() {
    long seconds = Long.getLong(INTERVAL_PROPERTY, 0);
    if (seconds > 0) {
      var unused = timer.scheduleWithFixedDelay(System::gc, seconds, seconds, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
