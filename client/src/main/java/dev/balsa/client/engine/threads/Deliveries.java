package dev.balsa.client.engine.threads;

/** Marks the threads that deliver responses. They must not wait for room, which responses free. */
public final class Deliveries {

  private static final ThreadLocal<Boolean> RUNNING = ThreadLocal.withInitial(() -> false);

  private Deliveries() {}

  /** Runs a task that delivers responses. */
  public static void run(Runnable task) {
    boolean before = RUNNING.get();
    RUNNING.set(true);
    try {
      task.run();
    } finally {
      RUNNING.set(before);
    }
  }

  /** Whether this thread is in such a task. */
  public static boolean areRunningHere() {
    return RUNNING.get();
  }
}
