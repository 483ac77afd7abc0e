package dev.balsa.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** An {@link EmbeddedThreads.Step} that runs on its own thread. */
final class BackgroundStep implements Runnable {

  private final EmbeddedThreads.Step step;
  private final CompletableFuture<Void> failure;
  private Thread thread;

  /**
   * @param failure completes with the exception of this step, unless another step failed first
   */
  BackgroundStep(EmbeddedThreads.Step step, CompletableFuture<Void> failure) {
    this.step = step;
    this.failure = failure;
  }

  void runOn(Thread own) {
    thread = own;
    own.start();
  }

  @Override
  public void run() {
    try {
      step.run();
    } catch (Throwable e) { // rethrown on the calling thread
      if (!failure.completeExceptionally(e)) {
        var unused =
            failure.exceptionally(
                first -> {
                  first.addSuppressed(e);
                  return null;
                });
      }
    }
  }

  /**
   * Waits for the end of the step. An interrupt of the caller is passed on to the step's thread,
   * and the wait goes on.
   */
  void join() {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
        thread.interrupt();
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs an action as if the thread had not been interrupted before. Applications stop their member
   * because of an interrupt, which must not cancel its handover of leadership.
   */
  static void despiteEarlierInterrupt(Runnable action) {
    boolean interrupted = Thread.interrupted();
    try {
      action.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Returns the failure of a step as an exception that the calling thread can throw. */
  static RuntimeException rethrown(Throwable failure) {
    if (failure instanceof RuntimeException wrong) {
      return wrong;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    return new UncheckedIOException(failure.getMessage(), (IOException) failure);
  }
}
