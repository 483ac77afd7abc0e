package dev.balsa.server.config;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The value types of settings. */
final class ValueTypes {

  private ValueTypes() {}

  /** Any text. */
  static Kind<String> text(String placeholder) {
    return new Kind<>(placeholder, text -> text);
  }

  /** A boolean: the flag without a value is {@code true}; accepts Go's spellings. */
  static Kind<Boolean> bool() {
    return new Kind<>(
        "",
        text ->
            switch (text) {
              case "1", "t", "T", "true", "TRUE", "True" -> true;
              case "0", "f", "F", "false", "FALSE", "False" -> false;
              default -> throw new IllegalArgumentException("expected true or false");
            });
  }

  /** An integer within bounds. */
  static Kind<Long> number(String placeholder, long min, long max) {
    return new Kind<>(placeholder, text -> GoInteger.parse(text, min, max));
  }

  /** A count, 0 or more. */
  static Kind<Long> count() {
    return number("N", 0, Long.MAX_VALUE);
  }

  /** A size in bytes of something that must fit in memory. */
  static Kind<Integer> memoryBytes() {
    return new Kind<>("BYTES", text -> (int) GoInteger.parse(text, 1, 1 << 30));
  }

  /** Milliseconds as a plain number, at least 1. */
  static Kind<Duration> millis() {
    return new Kind<>("MS", text -> Duration.ofMillis(GoInteger.parse(text, 1, Integer.MAX_VALUE)));
  }

  /** A duration with a unit. */
  static Kind<Duration> duration() {
    return new Kind<>("DURATION", GoDuration::parse);
  }

  /** URLs with host and port, separated by commas. */
  static Kind<List<URI>> urls() {
    return new Kind<>("URL,...", UrlList::parse);
  }

  /** One of several words. */
  static Kind<String> oneOf(String... words) {
    List<String> choices = List.of(words);
    return new Kind<>(
        String.join("|", choices),
        text -> {
          if (!choices.contains(text)) {
            throw new IllegalArgumentException("expected one of " + String.join(", ", choices));
          }
          return text;
        });
  }

  /** On, off or a third word. YAML parsers, such as Spring's, turn on and off into booleans. */
  static Kind<String> onOffOr(String third) {
    Kind<String> word = oneOf("on", third, "off");
    return new Kind<>(
        word.placeholder(),
        text ->
            switch (text) {
              case "true" -> "on";
              case "false" -> "off";
              default -> word.parse(text);
            });
  }

  /** A log level; case is ignored. */
  static Kind<String> logLevel() {
    Kind<String> level = oneOf("debug", "info", "warn", "error", "dpanic", "panic", "fatal");
    return new Kind<>(
        level.placeholder(),
        text -> {
          String small = text.toLowerCase(Locale.ROOT);
          return level.parse(small.equals("warning") ? "warn" : small);
        });
  }

  /**
   * How the text of a flag is parsed.
   *
   * @param placeholder stands for the value in the help, such as {@code MS}; empty for a boolean
   * @param parser converts the text, or throws IllegalArgumentException with what would have been
   *     valid
   */
  record Kind<T>(String placeholder, Function<String, T> parser) {

    /** Whether the flag without a value means {@code true}. */
    boolean isSwitch() {
      return placeholder.isEmpty();
    }

    T parse(String text) {
      return parser.apply(text);
    }
  }
}
