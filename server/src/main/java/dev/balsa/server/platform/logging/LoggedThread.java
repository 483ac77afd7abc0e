package dev.balsa.server.platform.logging;

import java.util.Optional;

/**
 * A thread whose log messages go to a given logger.
 *
 * <p>Loggers belong to the JVM, but several members may run in one JVM, each with its own log.
 * Therefore the thread determines the logger.
 */
public final class LoggedThread extends Thread {

  private final System.Logger target;

  /**
   * @param target receives everything that Balsa logs on this thread
   */
  public LoggedThread(Runnable task, System.Logger target) {
    super(task);
    this.target = target;
  }

  /** Returns the logger of the current thread; empty if it is not a thread of this class. */
  public static Optional<System.Logger> currentTarget() {
    return Thread.currentThread() instanceof LoggedThread logged
        ? Optional.of(logged.target)
        : Optional.empty();
  }

  System.Logger target() {
    return target;
  }
}
