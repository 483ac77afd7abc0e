package dev.balsa.server.state.history;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A moment in the past, as a user specifies it. */
public sealed interface Moment {

  /** Examples of valid input, for help texts. */
  String EXAMPLES = "10m, 09:30, 2026-12-20T09:30, yesterday 18:00, or a revision such as 57";

  /** The current moment. */
  record Now() implements Moment {}

  /** The moment at which a revision was the newest. */
  record Revision(long number) implements Moment {}

  /** A time. */
  record Time(Instant instant) implements Moment {}

  /**
   * Parses a moment: a duration before now ({@code 10m}, {@code 1h30m}, {@code 2 days ago}); a time
   * of day, today; a date, a time or both in the usual formats, with an offset or a zone if it
   * differs from that of {@code now}; seconds since 1970 ({@code @1797759015}); {@code now}; or a
   * plain number, which is a revision.
   *
   * @param now the current time, in the user's time zone
   * @throws IllegalArgumentException if the text is not a moment, is ambiguous or is in the future;
   *     the message is for the user
   */
  static Moment parse(String text, ZonedDateTime now) {
    String input = text.replaceAll("[\\s\\p{Z}]+", " ").strip();
    String plain = input.toLowerCase(Locale.ROOT);
    if (plain.equals("now")) {
      return new Now();
    }
    Matcher revision = Ago.REVISION.matcher(plain);
    if (revision.matches()) {
      return revision(revision.group(1).replace(" ", ""), input);
    }
    try {
      Instant instant = Ago.instant(plain, now);
      if (instant == null) {
        instant = new DateTimeParser(plain, now).instant();
      }
      if (instant.isAfter(now.toInstant())) {
        throw new IllegalArgumentException(
            "it is in the future: the current time is " + now.truncatedTo(ChronoUnit.SECONDS));
      }
      return new Time(instant);
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      String cause = Ago.NO_SUCH_FIELD.matcher(e.getMessage()).replaceFirst("there is no $1 $2");
      throw new IllegalArgumentException(
          "\"" + input + "\": " + (e instanceof DateTimeException ? lower(cause) : cause), e);
    }
  }

  private static String lower(String message) {
    return message.toLowerCase(Locale.ROOT);
  }

  private static Moment revision(String digits, String input) {
    long number = digits.length() > 18 ? 0 : Long.parseLong(digits);
    if (number == 0) {
      throw new IllegalArgumentException("\"" + input + "\": there is no such revision");
    }
    return new Revision(number);
  }

  /** Parses durations before now and seconds since 1970. */
  final class Ago {

    /** Java's message for a value out of range, such as hour 25. */
    private static final Pattern NO_SUCH_FIELD =
        Pattern.compile("Invalid value for (\\p{Lu}\\p{Ll}+)\\w* \\(valid values .*?\\): (.*)");

    /** The console shows revisions in groups of three digits. */
    private static final Pattern REVISION =
        Pattern.compile("(?:r|rev|revision)? ?([0-9]+|[0-9]{1,3}(?: [0-9]{3}){1,6})");

    private static final Pattern EPOCH = Pattern.compile("@([0-9]{1,13})(?:\\.[0-9]+)?");
    private static final Pattern SPAN = Pattern.compile("([-+]?) ?((?:[0-9.,]+ ?[a-z]+[, ]*)+)");
    private static final Pattern PART =
        Pattern.compile("([0-9]{1,9}(?:[.,][0-9]{1,9})?) ?([a-z]+)[, ]*");
    private static final int MILLIS_DIGITS = 12;

    private static final Map<String, Long> SECONDS =
        Map.ofEntries(
            Map.entry("s", 1L),
            Map.entry("sec", 1L),
            Map.entry("second", 1L),
            Map.entry("m", 60L),
            Map.entry("min", 60L),
            Map.entry("minute", 60L),
            Map.entry("h", 3_600L),
            Map.entry("hr", 3_600L),
            Map.entry("hour", 3_600L),
            Map.entry("d", 86_400L),
            Map.entry("day", 86_400L),
            Map.entry("w", 604_800L),
            Map.entry("week", 604_800L));

    private Ago() {}

    /** Returns null if the text has another format. */
    private static Instant instant(String text, ZonedDateTime now) {
      Matcher epoch = EPOCH.matcher(text);
      if (epoch.matches()) {
        long number = Long.parseLong(epoch.group(1));
        return epoch.group(1).length() >= MILLIS_DIGITS
            ? Instant.ofEpochMilli(number)
            : Instant.ofEpochSecond(number);
      }
      Matcher span = SPAN.matcher(text.replaceFirst(" ago$", ""));
      if (!span.matches()) {
        return null;
      }
      Duration ago = Duration.ZERO;
      Matcher part = PART.matcher(span.group(2));
      int at = 0;
      while (part.find() && part.start() == at) {
        Long seconds = SECONDS.get(singular(part.group(2)));
        if (seconds == null) {
          return null;
        }
        double count = Double.parseDouble(part.group(1).replace(',', '.'));
        ago = ago.plusMillis(Math.round(count * seconds * 1_000));
        at = part.end();
      }
      if (at < span.group(2).length()) {
        return null;
      }
      return span.group(1).equals("+") ? now.toInstant().plus(ago) : now.toInstant().minus(ago);
    }

    private static String singular(String unit) {
      return unit.length() > 2 && unit.endsWith("s") ? unit.substring(0, unit.length() - 1) : unit;
    }
  }
}
