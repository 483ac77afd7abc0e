package dev.balsa.server.platform.env;

/** Runs tasks that would hold up an event loop or an agent. Thread-safe. */
@FunctionalInterface
public interface BackgroundExecutor {

  /**
   * Runs a task in the background, on one of a bounded number of threads.
   *
   * @return false if too many tasks wait already; this one was not taken
   */
  boolean execute(Runnable task);

  /**
   * Runs a client's long read, such as a list, in the background. Everything else takes precedence
   * over it. It must not start threads: they would have its low priority.
   *
   * @return false if too many of them wait already; this one was not taken
   */
  default boolean executeLongRead(Runnable task) {
    return execute(task);
  }
}
