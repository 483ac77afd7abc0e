package dev.balsa.server.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as Go writes them: {@code 300ms}, {@code 1.5h}, {@code 2h45m}, {@code 0}. */
public final class GoDuration {

  private static final Pattern PART = Pattern.compile("([0-9]*\\.?[0-9]*)(ns|us|µs|μs|ms|s|m|h)");

  private GoDuration() {}

  /**
   * Parses a duration that is not negative.
   *
   * @throws IllegalArgumentException if the text is not a duration
   */
  public static Duration parse(String text) {
    String rest = text.startsWith("+") ? text.substring(1) : text;
    if (rest.equals("0")) {
      return Duration.ZERO;
    }
    long nanos = 0;
    Matcher part = PART.matcher(rest);
    int end = 0;
    try {
      while (end < rest.length() && part.find(end) && part.start() == end) {
        nanos = Math.addExact(nanos, nanos(part.group(1), nanosOf(part.group(2))));
        end = part.end();
      }
    } catch (ArithmeticException | NumberFormatException e) {
      end = 0;
    }
    if (end == 0 || end < rest.length()) {
      throw new IllegalArgumentException("expected a duration such as 300ms, 5s or 1h30m");
    }
    return Duration.ofNanos(nanos);
  }

  /** Nearly all numbers are whole, and parsing the first fraction would cost 50 ms at the start. */
  private static long nanos(String number, long unit) {
    return number.contains(".")
        ? new BigDecimal(number)
            .multiply(BigDecimal.valueOf(unit))
            .setScale(0, RoundingMode.DOWN)
            .longValueExact()
        : Math.multiplyExact(Long.parseLong(number), unit);
  }

  private static long nanosOf(String unit) {
    return switch (unit) {
      case "ns" -> 1L;
      case "us", "µs", "μs" -> 1_000L;
      case "ms" -> 1_000_000L;
      case "s" -> 1_000_000_000L;
      case "m" -> 60_000_000_000L;
      case "h" -> 3_600_000_000_000L;
      default -> throw new IllegalArgumentException("unknown unit " + unit);
    };
  }
}
