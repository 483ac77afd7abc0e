package dev.balsa.client.env;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a simulated thread wait in virtual time. Call one of the {@code before} methods just before
 * a blocking method of a future; {@code Reply} does so itself.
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

  /** Pauses a thread that has run out of memory. It may hold monitors. */
  public static void forMemory(long nanos) {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.stall(nanos);
    } else {
      boolean interrupted = Thread.interrupted(); // or the thread would not pause
      LockSupport.parkNanos(nanos);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Precedes {@code get}. */
  public static void beforeGet(CompletableFuture<?> future) throws InterruptedException {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.await(future);
    }
  }

  /** Precedes {@code get} with a timeout. */
  public static void beforeGet(CompletableFuture<?> future, long nanos)
      throws InterruptedException, TimeoutException {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.await(future, nanos);
    }
  }

  /** Precedes {@code join}. */
  public static void beforeJoin(CompletableFuture<?> future) {
    if (Thread.currentThread() instanceof ManagedThread thread) {
      thread.awaitUninterruptibly(future);
    }
  }
}
