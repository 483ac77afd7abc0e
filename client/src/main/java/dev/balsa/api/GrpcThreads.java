package dev.balsa.api;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Replacements for the executors that gRPC shares between channels. Those end a second after their
 * last user, when an application server may have closed the application's class loader. These start
 * threads on demand, and drop the tasks that gRPC still has after their end. For Balsa's own use.
 */
public final class GrpcThreads {

  private static final long IDLE_SECONDS = 60;
  private static final long END_MILLIS = 100;

  private GrpcThreads() {}

  /** Returns an executor for what blocks, such as DNS lookups. */
  public static ExecutorService offload(String name) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        daemons(name),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Returns a timer for the in-process transport, which has no event loop. */
  public static ScheduledExecutorService timer(String name) {
    var timer =
        new ScheduledThreadPoolExecutor(1, daemons(name), new ThreadPoolExecutor.DiscardPolicy());
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /** Ends the threads. Waits only briefly, because a DNS lookup cannot be interrupted. */
  public static void end(ExecutorService executor) {
    executor.shutdownNow();
    try {
      var unused = executor.awaitTermination(END_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ThreadFactory daemons(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
