package dev.balsa.server.platform.logging;

import java.util.Optional;

/**
 * A thread whose log messages go to a given logger.
 *
 * <p>Loggers belong to the JVM, but several members may run in one JVM, each with its own log.
 * Therefore the thread determines the logger.
 */
public final class LoggedThread extends Thread {

  /** The logger of another thread while it works for a member. */
  private static final ThreadLocal<System.Logger> BORROWED = new ThreadLocal<>();

  private final System.Logger target;

  /**
   * @param target receives everything that Balsa logs on this thread
   */
  public LoggedThread(Runnable task, System.Logger target) {
    super(task);
    this.target = target;
  }

  /** Returns the logger of the current thread; empty if it has none. */
  public static Optional<System.Logger> currentTarget() {
    return Thread.currentThread() instanceof LoggedThread logged
        ? Optional.of(logged.target)
        : Optional.ofNullable(BORROWED.get());
  }

  /**
   * Runs a task on an application's thread, with its log messages going to a member's logger.
   *
   * @param target null for the JVM's log
   */
  public static void runWith(System.Logger target, Runnable task) {
    System.Logger before = BORROWED.get();
    BORROWED.set(target);
    try {
      task.run();
    } finally {
      BORROWED.set(before);
    }
  }
}
