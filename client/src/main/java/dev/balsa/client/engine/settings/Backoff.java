package dev.balsa.client.engine.settings;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter: the delay starts at {@code first} and doubles with each failure
 * up to {@code last}. A random half of it is jitter, so that clients that failed at the same time
 * do not retry at the same time.
 */
public record Backoff(Duration first, Duration last) {

  private static final int MAX_DOUBLINGS = 20;

  public long nanos(int failures, RandomGenerator random) {
    long bound =
        Math.min(
            last.toNanos(), first.toNanos() << Math.min(Math.max(failures - 1, 0), MAX_DOUBLINGS));
    return bound / 2 + random.nextLong(bound / 2 + 1);
  }
}
