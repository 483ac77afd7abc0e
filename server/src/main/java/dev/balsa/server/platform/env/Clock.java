package dev.balsa.server.platform.env;

/** The only source of time for a member. */
public interface Clock {

  /** Returns nanoseconds since some fixed point; never goes back. */
  long nanoTime();

  /**
   * Returns the machine's time in milliseconds since 1970, which may jump. For log lines, ids and
   * what has to outlast a restart; never for timeouts.
   */
  long wallMillis();

  /** Returns the same time in microseconds, as far as the clock is that precise. */
  default long wallMicros() {
    return wallMillis() * 1_000;
  }
}
