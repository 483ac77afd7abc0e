package dev.balsa.client.env;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * One wait of a {@link ForkJoinPool}'s worker for a future. The future's own methods would run the
 * worker's other tasks meanwhile. Those may wait too, until the stack overflows, and they would
 * enter the reentrant locks that the waiting task holds.
 */
final class WorkerWait implements ForkJoinPool.ManagedBlocker {

  static final long FOREVER = Long.MAX_VALUE;

  /** Whether the pool starts another worker during a wait. */
  enum Compensation {
    NONE,
    IF_POSSIBLE,
    /** A pool at its limit rejects the wait, as it does for a plain future. */
    REQUIRED;

    static Compensation requiredIf(boolean required) {
      return required ? REQUIRED : IF_POSSIBLE;
    }
  }

  private final CountDownLatch done = new CountDownLatch(1);
  private final long nanos;

  private WorkerWait(long nanos) {
    this.nanos = nanos;
  }

  /** Returns whether the future is done in time. */
  static boolean await(CompletableFuture<?> future, long nanos, Compensation compensation)
      throws InterruptedException {
    if (future.isDone()) {
      return true;
    }
    WorkerWait wait = new WorkerWait(nanos);
    CompletableFuture<Void> over = new CompletableFuture<>();
    var unused =
        CompletableFuture.anyOf(future, over)
            .whenComplete((result, failure) -> wait.done.countDown());
    try {
      if (compensation != Compensation.NONE) {
        ForkJoinPool.managedBlock(wait);
      } else {
        wait.block();
      }
    } catch (RejectedExecutionException noSpareWorker) {
      if (compensation == Compensation.REQUIRED) {
        throw noSpareWorker;
      }
      wait.block();
    } finally {
      over.complete(null); // or each wait that times out would leave a dependent on the future
    }
    return future.isDone();
  }

  /** Waits until the future is done. An interrupt stays set. */
  static void awaitUninterruptibly(CompletableFuture<?> future, Compensation compensation) {
    boolean interrupted = false;
    try {
      while (!future.isDone()) {
        try {
          // A pool that is stopping would throw again.
          await(future, FOREVER, interrupted ? Compensation.NONE : compensation);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public boolean block() throws InterruptedException {
    boolean unused = done.await(nanos, TimeUnit.NANOSECONDS);
    return true;
  }

  @Override
  public boolean isReleasable() {
    return done.getCount() == 0;
  }
}
