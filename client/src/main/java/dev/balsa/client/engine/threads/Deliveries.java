package dev.balsa.client.engine.threads;

import dev.balsa.client.env.RetriedFunction;

/** Marks the threads that deliver responses. They must not wait for room, which responses free. */
public final class Deliveries {

  private static final ThreadLocal<Boolean> RUNNING = ThreadLocal.withInitial(() -> false);

  private Deliveries() {}

  /** Runs a task that delivers responses. */
  public static void run(Runnable task) {
    boolean before = RUNNING.get();
    RUNNING.set(true);
    try {
      RetriedFunction.runOutside(task);
    } finally {
      RUNNING.set(before);
    }
  }

  /** Whether this thread is in such a task. */
  public static boolean areRunningHere() {
    return RUNNING.get();
  }
}
