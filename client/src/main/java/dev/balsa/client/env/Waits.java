package dev.balsa.client.env;

import dev.balsa.client.env.WorkerWait.Compensation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a simulated thread wait in virtual time, and keeps the worker of a fork-join pool from
 * running other tasks while it waits. Call one of the {@code before} methods just before a blocking
 * method of a future; {@code Reply} does so itself.
 *
 * <p>With {@code mayNeedPool}, the future may depend on a task of the worker's own pool. If that
 * pool cannot replace the worker, it then throws {@code RejectedExecutionException}: its last
 * worker could otherwise wait forever.
 */
public final class Waits {

  private Waits() {}

  /** Implemented by threads that may block only through their environment. */
  public interface ManagedThread {

    /** Blocks until the future is done. It may also be done by the time that this throws. */
    void await(CompletableFuture<?> future) throws InterruptedException;

    /** Blocks until the future is done. It may also be done by the time that this throws. */
    void await(CompletableFuture<?> future, long nanos)
        throws InterruptedException, TimeoutException;

    /** Blocks until the future is done. */
    void awaitUninterruptibly(CompletableFuture<?> future);

    /** Blocks for at least this long. The thread may hold monitors. */
    void stall(long nanos);
  }

  /** Pauses a thread that has run out of memory. It may hold monitors, and run out again. */
  @SuppressWarnings("ThreadPriorityCheck") // the only pause that is safe for a virtual thread
  public static void forMemory(long nanos) {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.stall(nanos);
    } else if (Thread.currentThread().isVirtual()) {
      // The JDK needs memory to time a virtual thread's pause. Without it, the thread never wakes.
      long end = System.nanoTime() + nanos;
      do {
        Thread.yield();
      } while (end - System.nanoTime() > 0);
    } else {
      boolean interrupted = Thread.interrupted(); // or the thread would not pause
      LockSupport.parkNanos(nanos);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns whether a future completes in time. An interrupt ends the wait, and stays set. */
  public static boolean isDoneWithin(CompletableFuture<?> future, long nanos) {
    try {
      if (nanos > 0) {
        beforeGet(future, nanos, false);
        future.get(nanos, TimeUnit.NANOSECONDS);
      }
      return future.isDone();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return future.isDone();
    } catch (TimeoutException | ExecutionException e) {
      return future.isDone();
    }
  }

  /** Precedes {@code get}. */
  public static void beforeGet(CompletableFuture<?> future, boolean mayNeedPool)
      throws InterruptedException {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.await(future);
    } else if (ForkJoinTask.inForkJoinPool()) {
      WorkerWait.await(future, WorkerWait.FOREVER, Compensation.requiredIf(mayNeedPool));
    }
  }

  /** Precedes {@code get} with a timeout. */
  public static void beforeGet(CompletableFuture<?> future, long nanos, boolean mayNeedPool)
      throws InterruptedException, TimeoutException {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.await(future, nanos);
    } else if (ForkJoinTask.inForkJoinPool()
        && !WorkerWait.await(future, nanos, Compensation.requiredIf(mayNeedPool))) {
      throw new TimeoutException();
    }
  }

  /** Precedes {@code join}. */
  public static void beforeJoin(CompletableFuture<?> future, boolean mayNeedPool) {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.awaitUninterruptibly(future);
    } else if (ForkJoinTask.inForkJoinPool()) {
      WorkerWait.awaitUninterruptibly(future, Compensation.requiredIf(mayNeedPool));
    }
  }

  /**
   * Precedes a {@code get} that is meant to slow its caller down. So a pool does not replace the
   * worker, unless it may also run the client's callbacks, on which the wait can depend.
   *
   * @param customExecutor whether the application has set the executor
   */
  public static void beforeBackpressure(
      CompletableFuture<?> future, boolean customExecutor, boolean mayNeedPool)
      throws InterruptedException {
    if (ForkJoinTask.inForkJoinPool() && !customExecutor) {
      WorkerWait.await(future, WorkerWait.FOREVER, Compensation.NONE);
    } else {
      beforeGet(future, mayNeedPool);
    }
  }
}
