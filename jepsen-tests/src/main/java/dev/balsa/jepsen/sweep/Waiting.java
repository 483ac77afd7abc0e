package dev.balsa.jepsen.sweep;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a condition that no event announces. */
final class Waiting {

  /** What takes longer than this hangs, even on a busy machine. */
  static final Duration HANG = Duration.ofSeconds(Long.getLong("sweep.hang.seconds", 40));

  private static final long MAX_PAUSE_MILLIS = 200;

  private Waiting() {}

  /** Returns whether the condition has held within the limit, less the waits for a processor. */
  static boolean until(Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    for (long pause = 1;
        !condition.getAsBoolean();
        pause = Math.min(pause + 1 + pause / 4, MAX_PAUSE_MILLIS)) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      long nanos = TimeUnit.MILLISECONDS.toNanos(pause);
      long due = System.nanoTime() + nanos;
      LockSupport.parkNanos(nanos);
      deadline += Math.max(0, System.nanoTime() - due);
    }
    return true;
  }
}
