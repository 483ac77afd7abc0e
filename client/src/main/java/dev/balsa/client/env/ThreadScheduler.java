package dev.balsa.client.env;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A scheduler with one thread, which is replaced if it dies. The JDK's pool needs memory to wait
 * for its next task, and on a full heap it is left without a thread until another task is added.
 */
final class ThreadScheduler implements ClientEnvironment.Scheduler {

  private final ScheduledThreadPoolExecutor pool;
  private final Consumer<Throwable> replaceThread = this::replaceThread;

  ThreadScheduler(ThreadFactory threads) {
    pool = new ScheduledThreadPoolExecutor(1, worker -> threads.newThread(() -> work(worker)));
    pool.setMaximumPoolSize(1); // or the pool and a new task may both replace a dead thread
    pool.setRemoveOnCancelPolicy(true);
    pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Lets the thread end soon after the last task, for a scheduler that is never closed. */
  ThreadScheduler endingWhenIdle() {
    pool.setKeepAliveTime(1, TimeUnit.SECONDS);
    pool.allowCoreThreadTimeOut(true);
    return this;
  }

  private void work(Runnable worker) {
    Recovery.guard(Runnable::run, worker, replaceThread);
  }

  private void replaceThread(Throwable cause) {
    pool.prestartCoreThread();
  }

  @Override
  public Runnable after(long nanos, Runnable task) {
    try {
      var scheduled = pool.schedule(task, nanos, TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    } catch (RejectedExecutionException closed) {
      return () -> {};
    }
  }

  @Override
  public void close() {
    pool.shutdown();
  }
}
