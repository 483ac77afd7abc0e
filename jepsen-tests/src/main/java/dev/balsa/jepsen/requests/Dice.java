package dev.balsa.jepsen.requests;

import java.util.List;
import java.util.SplittableRandom;

/** Random choices; the same seed makes the same ones. Not thread-safe. */
final class Dice {
  private SplittableRandom random;

  Dice(long seed) {
    reset(seed);
  }

  void reset(long seed) {
    random = new SplittableRandom(seed);
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  /** From 0 (included) to the bound (excluded). */
  int below(int bound) {
    return random.nextInt(bound);
  }

  long positive() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  <T> T of(List<T> choices) {
    return choices.get(below(choices.size()));
  }
}
