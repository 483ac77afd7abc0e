package dev.balsa.client.recipes;

import dev.balsa.api.WellFormedText;
import java.time.Duration;

/** The defaults and limits that the recipes share. */
final class RecipeRules {

  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
  static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  private RecipeRules() {}

  static String checkName(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("the name must not be empty");
    }
    return WellFormedText.require(name);
  }

  static Duration checkTtl(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException(
          "the time to live must be positive, not " + ttl.toMillis() + "ms");
    }
    return ttl;
  }

  /** The delay after the application's work has failed this many times in a row. */
  static Duration backoff(int failures) {
    return Duration.ofSeconds(Math.min(MAX_BACKOFF.toSeconds(), (long) Math.pow(2, failures - 1)));
  }

  /** The refusal of an instance that stores no name, as those of an early build of 0.1.0. */
  static IllegalStateException tooOld(String recipe, long lease) {
    return new IllegalStateException(
        "the instance of the %s with the lease %x runs a release that is too old; stop all instances and upgrade them together, or first upgrade them to the last build of 0.1.0, to 0.2.0 and to 0.3.0; if it has stopped, wait until its lease expires"
            .formatted(recipe, lease));
  }
}
