package dev.balsa.server.platform.env;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Interrupts blocking calls of libraries that have no timeout of their own. Thread-safe. */
public final class Timeouts implements AutoCloseable {

  private final ScheduledThreadPoolExecutor executor;

  /** Starts its thread with the first timeout. */
  public Timeouts(String threadName) {
    executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, threadName);
              thread.setDaemon(true);
              return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Runs a check periodically, until the result is cancelled or this object is closed. */
  public Future<?> every(Duration period, Runnable check) {
    return executor.scheduleWithFixedDelay(
        check, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
