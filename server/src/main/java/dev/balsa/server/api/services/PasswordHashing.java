package dev.balsa.server.api.services;

import dev.balsa.server.platform.env.BackgroundExecutor;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Hashes passwords on the background threads, which long reads use too. It takes at most half of
 * these threads, so that a flood of log-ins blocks neither the reads nor the server. Thread-safe.
 */
final class PasswordHashing {

  /** Tasks that may wait for a thread; further ones are refused. */
  static final int MAX_WAITING = 1_000;

  private final BackgroundExecutor background;
  private final int runningMax;

  /** Guarded by this. */
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /** Guarded by this. */
  private int running;

  PasswordHashing(BackgroundExecutor background) {
    this.background = background;
    this.runningMax = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
  }

  /** Runs a task when a thread is free; false if too many wait already. */
  boolean submit(Runnable task) {
    synchronized (this) {
      if (running == runningMax) {
        return waiting.size() < MAX_WAITING && waiting.add(task);
      }
      running++;
    }
    if (background.execute(() -> run(task))) {
      return true;
    }
    synchronized (this) {
      running--;
    }
    return false;
  }

  private void run(Runnable first) {
    for (Runnable task = first; task != null; task = next()) {
      task.run();
    }
  }

  private synchronized Runnable next() {
    Runnable next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next;
  }
}
