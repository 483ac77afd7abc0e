package dev.balsa.client.recipes;

import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * One call of the application's code, and the thread that makes it. An interrupt reaches that
 * thread only until the call has ended. Thread-safe.
 */
final class CallbackThread {

  private final AtomicBoolean asked = new AtomicBoolean();
  private final AtomicBoolean aborted = new AtomicBoolean();
  private final Runnable body;
  private volatile Thread thread;
  private volatile boolean ended;
  private volatile Throwable failure;

  /** Code of the application. */
  interface Callback {
    void run() throws Exception;
  }

  /**
   * Prepares a call on a thread of its own.
   *
   * @param afterwards runs on that thread, once the outcome is known
   */
  CallbackThread(
      ClientEnvironment environment, String name, Callback callback, Runnable afterwards) {
    body = bodyOf(callback, afterwards);
    thread = environment.newThread(name, body);
  }

  /** Prepares a call that the current thread makes with {@link #runHere}. */
  CallbackThread(Callback callback, Runnable afterwards) {
    body = bodyOf(callback, afterwards);
    thread = Thread.currentThread();
  }

  /** Prepares a call that any thread can make with {@link #runHere}. No interrupt precedes that. */
  CallbackThread(Callback callback) {
    body = bodyOf(callback, () -> {});
  }

  private Runnable bodyOf(Callback callback, Runnable afterwards) {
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
          markEnded();
          then.run();
        };
    return () -> {
      task.run();
      Recovery.run(end, afterwards);
    };
  }

  private synchronized void markEnded() {
    ended = true;
  }

  void runHere() {
    thread = Thread.currentThread();
    body.run();
    boolean unused = Thread.interrupted(); // it was meant for the call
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
    return ended;
  }

  /** What the call has thrown; null if nothing. */
  Throwable failure() {
    return failure;
  }

  /** Interrupts the call once, so that it can still clean up. */
  void askToEnd() {
    if (!aborted.get() && !asked.getAndSet(true)) {
      interrupt();
    }
  }

  /** Interrupts the call once, even if it is cleaning up. */
  void abort() {
    if (!aborted.getAndSet(true)) {
      interrupt();
    }
  }

  private synchronized void interrupt() {
    if (!ended && thread != null) {
      thread.interrupt();
    }
  }
}
