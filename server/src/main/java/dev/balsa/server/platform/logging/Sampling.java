package dev.balsa.server.platform.logging;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits log lines of one kind: in each second the first {@value #FIRST} are written, then every
 * {@value #THEN_EVERY}th. The rule is zap's, the numbers are etcd's. Under heavy load every call is
 * slow, and logging each one would slow them down further.
 *
 * <p>Thread-safe. At the boundary between two seconds, a line may be counted in the wrong one.
 */
public final class Sampling {

  /** This many lines of each second are all written. */
  public static final int FIRST = 100;

  /** Of the remaining lines, one in this many is written. */
  public static final int THEN_EVERY = 100;

  private static final long SECOND_NANOS = 1_000_000_000L;

  private final AtomicLong secondEndsNanos = new AtomicLong(Long.MIN_VALUE);
  private final AtomicLong lines = new AtomicLong();
  private volatile boolean started;

  /**
   * Counts a line and returns whether to write it.
   *
   * @param nowNanos the reading of a monotonic clock
   */
  public boolean admits(long nowNanos) {
    long ends = secondEndsNanos.get();
    if (!started || nowNanos - ends >= 0) {
      started = true;
      if (secondEndsNanos.compareAndSet(ends, nowNanos + SECOND_NANOS)) {
        lines.set(0);
      }
    }
    long line = lines.incrementAndGet();
    return line <= FIRST || (line - FIRST) % THEN_EVERY == 0;
  }
}
