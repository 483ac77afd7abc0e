package dev.balsa.client;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The client's timer: one daemon thread for short tasks. */
final class ClientTimer implements Executor, AutoCloseable {

  private final ScheduledThreadPoolExecutor pool;

  ClientTimer() {
    pool =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "balsa-client-timer");
              thread.setDaemon(true);
              return thread;
            });
    pool.setRemoveOnCancelPolicy(true);
    pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** A scheduled task that can be cancelled. */
  @FunctionalInterface
  interface Alarm {
    void cancel();
  }

  /** Runs a task once after a delay; never if the client is closed before. */
  Alarm after(long nanos, Runnable task) {
    try {
      var scheduled = pool.schedule(guarded(task), nanos, TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException closed) {
      return () -> {};
    }
  }

  /** Runs a task repeatedly, with a fixed delay. */
  Alarm every(long nanos, Runnable task) {
    var scheduled = pool.scheduleWithFixedDelay(guarded(task), nanos, nanos, TimeUnit.NANOSECONDS);
    return () -> scheduled.cancel(false);
  }

  @Override
  public void execute(Runnable task) {
    Alarm ignored = after(0, task);
  }

  /** Logs exceptions, so that a failed task does not cancel its later runs. */
  private static Runnable guarded(Runnable task) {
    return () -> {
      try {
        RequestQueue.runDelivery(task);
      } catch (RuntimeException | Error e) {
        System.getLogger(ClientTimer.class.getName())
            .log(System.Logger.Level.ERROR, "scheduled client task failed", e);
      }
    };
  }

  @Override
  public void close() {
    pool.shutdown();
  }
}
