package dev.balsa.tools.days;

import java.time.Duration;
import java.util.Locale;

/**
 * How a server has served a workload.
 *
 * @param failure what the application has seen; empty if it was served without an error
 * @param cpuTime that of all members during the last round
 */
record Outcome(String failure, Duration cpuTime) {

  boolean isServed() {
    return failure.isEmpty();
  }

  @Override
  public String toString() {
    return isServed() ? String.format(Locale.ROOT, "%.2f s", cpuTime.toMillis() / 1e3) : "failed";
  }
}
