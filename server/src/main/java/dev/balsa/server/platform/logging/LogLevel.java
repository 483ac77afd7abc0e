package dev.balsa.server.platform.logging;

/** The log level of this process by zap's names; can be changed while the process runs. */
public interface LogLevel {

  /**
   * Returns the current level: {@code debug}, {@code info}, {@code warn}, {@code error} or {@code
   * fatal}.
   */
  String get();

  /**
   * Changes the level from the next message on. Callable from any thread.
   *
   * @throws IllegalArgumentException if there is no such level
   */
  void set(String level);
}
