package dev.balsa.tools.days;

import java.time.Duration;

/**
 * How a cluster has served one kind of work on a slow day.
 *
 * @param longestStep the longest time that a successful step took
 * @param failure the error that has ended the work; empty if there was none
 */
record SlowResult(Duration longestStep, String failure) {

  static SlowResult failed(String failure) {
    return new SlowResult(Duration.ZERO, failure);
  }

  boolean isServed() {
    return failure.isEmpty();
  }
}
