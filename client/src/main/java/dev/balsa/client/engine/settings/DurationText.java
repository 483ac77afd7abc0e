package dev.balsa.client.engine.settings;

import java.time.Duration;

/**
 * Formats durations for messages in the syntax of command-line flags: {@code 250ms}, {@code 12s},
 * {@code 1m30s}.
 */
public final class DurationText {

  private DurationText() {}

  /** Formats a duration in hours, minutes, seconds and milliseconds, leaving out zeros. */
  public static String of(Duration duration) {
    if (duration.isNegative()) {
      return "-" + of(duration.negated());
    }
    StringBuilder text = new StringBuilder();
    append(text, duration.toHours(), "h");
    append(text, duration.toMinutesPart(), "m");
    append(text, duration.toSecondsPart(), "s");
    append(text, duration.toMillisPart(), "ms");
    return text.isEmpty() ? duration.toNanos() + "ns" : text.toString();
  }

  private static void append(StringBuilder text, long count, String unit) {
    if (count > 0) {
      text.append(count).append(unit);
    }
  }
}
