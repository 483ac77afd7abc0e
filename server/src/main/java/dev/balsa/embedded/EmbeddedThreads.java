package dev.balsa.embedded;

import dev.balsa.server.platform.logging.LoggedThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Creates all threads of embedded members. A server is never started or stopped on the caller's
 * thread, because a thread determines which log its lines go to.
 *
 * @param log receives what these threads log
 * @param names how their failures name settings
 */
record EmbeddedThreads(System.Logger log, SettingNames names) {

  /** Work to do on a thread of its own. */
  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  /** Returns a thread for a server, which names and starts it. */
  Thread forServer(Runnable task) {
    return new LoggedThread(task, log);
  }

  /** Runs a task on a thread of its own, without waiting for it. */
  Thread spawn(String name, Runnable task) {
    Thread thread = newThread(name, task);
    thread.start();
    return thread;
  }

  /**
   * Runs a step on a thread of its own, and waits for it.
   *
   * @throws UncheckedIOException if it failed
   */
  void run(String name, Step step) {
    runAll(Map.of(name, step));
  }

  /** Runs several steps in parallel and returns when all have ended, even if one has failed. */
  void runAll(Map<String, Step> steps) {
    runAll(steps, new CompletableFuture<>());
  }

  /**
   * Does the same, and lets the steps learn that one of them has failed.
   *
   * @param failure completes with the first failure
   */
  void runAll(Map<String, Step> steps, CompletableFuture<Void> failure) {
    List<BackgroundStep> attempts = new ArrayList<>();
    steps.forEach(
        (name, step) -> {
          BackgroundStep attempt = new BackgroundStep(step, failure);
          attempts.add(attempt);
          attempt.runOn(newThread(name.replace(' ', '-'), attempt));
        });
    attempts.forEach(BackgroundStep::join);
    failure.complete(null);
    try {
      failure.join();
    } catch (CompletionException e) {
      throw names.in(BackgroundStep.rethrown(e.getCause()));
    }
  }

  private Thread newThread(String name, Runnable task) {
    Thread thread = forServer(task);
    thread.setName("balsa-" + name);
    thread.setDaemon(true);
    return thread;
  }
}
