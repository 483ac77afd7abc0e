package dev.balsa.client.recipes;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One call of the application's code, on a thread of its own. A recipe's thread never runs such
 * code, so no callback can keep it from reporting a loss to the others. Thread-safe.
 */
final class CallbackThread {

  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final AtomicBoolean asked = new AtomicBoolean();
  private final AtomicBoolean aborted = new AtomicBoolean();
  private final Thread thread;
  private volatile Throwable failure;

  /** Code of the application. */
  interface Callback {
    void run() throws Exception;
  }

  /**
   * @param afterwards runs on the new thread, once the outcome is known
   */
  CallbackThread(
      ClientEnvironment environment, String name, Callback callback, Runnable afterwards) {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              callback.run();
              return null;
            }) {
          @Override
          protected void setException(Throwable thrown) {
            failure = thrown;
          }
        };
    Consumer<Runnable> end =
        then -> {
          ended.complete(null);
          then.run();
        };
    thread =
        environment.newThread(
            name,
            () -> {
              task.run();
              Recovery.run(end, afterwards);
            });
  }

  void start(ClassLoader contextLoader) {
    thread.setContextClassLoader(contextLoader);
    thread.start();
  }

  boolean isCurrent() {
    return thread.equals(Thread.currentThread());
  }

  boolean hasStarted() {
    return thread.getState() != Thread.State.NEW;
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /** Returns whether the call ends within this time. */
  boolean await(long nanos) {
    return Wakeup.await(ended, nanos);
  }

  /** What the call has thrown; null if nothing. */
  Throwable failure() {
    return failure;
  }

  /** Interrupts the call once, so that it can still clean up. */
  void askToEnd() {
    if (!aborted.get() && !asked.getAndSet(true)) {
      thread.interrupt();
    }
  }

  /** Interrupts the call once, even if it is cleaning up. */
  void abort() {
    if (!aborted.getAndSet(true)) {
      thread.interrupt();
    }
  }
}
