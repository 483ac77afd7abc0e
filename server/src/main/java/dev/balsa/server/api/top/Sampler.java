package dev.balsa.server.api.top;

/**
 * Chooses which requests to measure: all at low rates, a sample at high rates, so that the cost of
 * measuring is bounded. Each sample also represents the requests that were skipped before it. For
 * one thread.
 */
final class Sampler {

  /** The maximum of samples per second, except for the first moments of a high rate. */
  static final int MAX_PER_SECOND = 500;

  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final int MAX_PERIOD = 1 << 20;

  /** The average number of requests per sample. */
  private int period = 1;

  private int left = 1;
  private int passed;
  private int taken;
  private long secondNanos;
  private long lastNanos;

  /**
   * Randomizes the distance between samples, so that clients with a regular pattern are neither
   * always nor never sampled.
   */
  private long chance;

  Sampler(long seed) {
    chance = seed;
  }

  /**
   * Decides whether to sample a request.
   *
   * @return how many requests the sample represents; 0 if the request is not sampled
   */
  int next(long nowNanos) {
    passed++;
    if (--left > 0 && nowNanos - lastNanos < SECOND_NANOS) {
      return 0;
    }
    if (nowNanos - secondNanos >= SECOND_NANOS) {
      period = taken < MAX_PER_SECOND / 2 ? Math.max(1, period / 2) : period;
      secondNanos = nowNanos;
      taken = 0;
    } else if (taken >= MAX_PER_SECOND) {
      period = Math.min(MAX_PERIOD, 2 * period);
      taken = 0;
    }
    taken++;
    lastNanos = nowNanos;
    chance = chance * 6_364_136_223_846_793_005L + 1_442_695_040_888_963_407L;
    left = 1 + (int) ((chance >>> 33) % (2L * period - 1));
    int weight = passed;
    passed = 0;
    return weight;
  }

  /** Counts the last sample as so many more, which lowers the rate of samples. */
  void charge(int samples) {
    taken += samples;
  }
}
