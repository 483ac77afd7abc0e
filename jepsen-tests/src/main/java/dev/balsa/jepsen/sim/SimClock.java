package dev.balsa.jepsen.sim;

import dev.balsa.server.platform.env.Clock;

/**
 * The clock of a machine, with drift and jumps of the wall clock. As on real machines, {@link
 * #nanoTime} never goes back.
 */
final class SimClock implements Clock {

  /** The wall-clock time at the start of every run; any value would do. */
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private static final long MILLION = 1_000_000L;

  private final Schedule schedule;
  private long worldNanos;
  private long localNanos;
  private long partsPerMillion;
  private long wallOffsetMillis;

  SimClock(Schedule schedule, long bootNanos) {
    this.schedule = schedule;
    this.localNanos = bootNanos;
  }

  /** Sets the drift in microseconds per second, which may be negative. */
  void drift(long newPartsPerMillion) {
    localNanos = nanoTime();
    worldNanos = schedule.nowNanos();
    partsPerMillion = newPartsPerMillion;
  }

  /** Sets the wall clock; the monotonic clock is not affected. */
  void setWall(long offsetMillis) {
    wallOffsetMillis = offsetMillis;
  }

  @Override
  public long nanoTime() {
    long passed = schedule.nowNanos() - worldNanos;
    return localNanos
        + passed
        + passed / MILLION * partsPerMillion
        + passed % MILLION * partsPerMillion / MILLION;
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + schedule.nowNanos() / MILLION + wallOffsetMillis;
  }

  /** The first simulation time at which this clock shows the given time. */
  long worldTime(long local) {
    long wait = local - nanoTime();
    if (wait <= 0) {
      return schedule.nowNanos();
    }
    // Round up: the agent would be woken too early otherwise, and do nothing.
    long estimate = (long) Math.ceil(wait / (1.0 + partsPerMillion / 1e6)) + 1;
    return schedule.nowNanos() + estimate;
  }
}
