package dev.balsa.client;

import dev.balsa.client.env.ClientEnvironment;
import java.util.concurrent.TimeUnit;

/**
 * A moment on both clocks. Only the wall clock counts the time for which the machine sleeps.
 *
 * @param setBackNanos by how much the wall clock was set back between all earlier readings, which
 *     would otherwise hide as much of a sleep
 */
record Timestamp(long nanos, long wallMillis, long setBackNanos) {

  /** The wall clock counts whole milliseconds. */
  private static final long ROUNDING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  static Timestamp first(ClientEnvironment environment) {
    return new Timestamp(environment.nanoTime(), environment.wallMillis(), 0);
  }

  /** Reads the clocks again. */
  Timestamp next(ClientEnvironment environment) {
    Timestamp now = first(environment);
    long backNanos = -now.jumpNanosSince(this);
    return new Timestamp(
        now.nanos, now.wallMillis, setBackNanos + (backNanos > ROUNDING_NANOS ? backNanos : 0));
  }

  /** Returns by how much the wall clock has advanced more than the monotonic one since then. */
  long jumpNanosSince(Timestamp earlier) {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis - earlier.wallMillis) - (nanos - earlier.nanos);
  }

  /** Returns the time since then, including whatever may have been a sleep. */
  long nanosSince(Timestamp earlier) {
    long sleptNanos = jumpNanosSince(earlier) + setBackNanos - earlier.setBackNanos;
    return nanos - earlier.nanos + Math.max(0, sleptNanos);
  }
}
