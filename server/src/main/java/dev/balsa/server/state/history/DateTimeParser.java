package dev.balsa.server.state.history;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses dates and times of day, part by part in any order, in ISO form and as found in log files,
 * in the output of {@code date} and in everyday writing. Ambiguous dates are refused.
 */
final class DateTimeParser {

  private static final Pattern YEAR_FIRST =
      begins("(\\d{4})(?:[-/.]|\\. )(\\d{1,2})(?:[-/.]|\\. )(\\d{1,2})\\.?(?!\\d)");
  private static final Pattern DAY_DOT_MONTH =
      begins("(\\d{1,2})\\. ?(\\d{1,2})\\.(?: ?(\\d{4})\\.?)?(?!\\d)");
  private static final Pattern DAY_AND_MONTH =
      begins("(\\d{1,2})([-/])(\\d{1,2})\\2(\\d{4})(?!\\d)");
  private static final Pattern UNCLEAR = begins("\\d{1,2}[-/]\\d{1,2}[-/]\\d{2,4}(?!\\d)");
  private static final Pattern TIME =
      begins("(\\d{1,2}):(\\d{2})(?::(\\d{2})(?:[.,]\\d{1,9})?)?(?![\\d:])(?: ?(am|pm)(?![a-z]))?");
  private static final Pattern TIME_WITH_DOTS =
      begins("(\\d{1,2})\\.(\\d{2})\\.(\\d{2})(?![\\d.])");
  private static final Pattern FULL_HOUR = begins("(\\d{1,2}) ?(am|pm)(?![a-z])");
  private static final Pattern OFFSET =
      begins("(?:utc|gmt)?([-+])(\\d{1,2})(?::?(\\d{2}))?(?![\\d:])");
  private static final Pattern YEAR = begins("(\\d{4})(?!\\d)");
  private static final Pattern DAY = begins("(\\d{1,2})(?:st|nd|rd|th)?(?![\\da-z])");
  private static final Pattern WORD = begins("\\[?([a-z][a-z_/+0-9-]*)\\]?");

  private static final DateTimeFormatter SHORT_ZONE = DateTimeFormatter.ofPattern("zzz", Locale.US);
  private static final int NOON = 12;
  private static final int MONTHS = 12;

  /**
   * Markers for morning and afternoon as browsers write them in several languages, after or before
   * the time.
   */
  private static final Pattern MORNING = Pattern.compile("a\\.m\\.|π\\.μ\\.|上午|오전");

  private static final Pattern AFTERNOON = Pattern.compile("p\\.m\\.|μ\\.μ\\.|下午|오후");
  private static final Pattern HALF_FIRST =
      Pattern.compile("(?<![a-z])(am|pm) ?(\\d{1,2}:\\d{2}(?::\\d{2})?)");

  private final ZonedDateTime now;
  private final String text;
  private int at;

  private LocalDate date;
  private Integer year;
  private Month month;
  private Integer day;
  private DayOfWeek weekday;
  private LocalTime time;
  private ZoneId zone;

  /**
   * An abbreviated zone, such as CEST, that can only be resolved together with the written time.
   */
  private String shortZone;

  DateTimeParser(String text, ZonedDateTime now) {
    String inEnglish = AFTERNOON.matcher(MORNING.matcher(text).replaceAll("am")).replaceAll("pm");
    this.text = HALF_FIRST.matcher(inEnglish).replaceAll("$2 $1");
    this.now = now;
  }

  private static Pattern begins(String what) {
    return Pattern.compile("\\G" + what);
  }

  Instant instant() {
    if (text.isEmpty()) {
      throw unreadable();
    }
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next == ' ' || next == ',' || (next == 't' && time == null && isBeforeDigit())) {
        at++;
      } else {
        readPart();
      }
    }
    if (date == null && time == null && month == null) {
      throw unreadable();
    }
    return resolved(LocalDateTime.of(day(), time == null ? LocalTime.MIDNIGHT : time));
  }

  private boolean isBeforeDigit() {
    return at + 1 < text.length() && Character.isDigit(text.charAt(at + 1));
  }

  private void readPart() {
    Matcher part;
    if ((part = next(YEAR_FIRST)) != null) {
      date(LocalDate.of(number(part, 1), number(part, 2), number(part, 3)));
    } else if (date != null && time == null && (part = next(TIME_WITH_DOTS)) != null) {
      time(LocalTime.of(number(part, 1), number(part, 2), number(part, 3)));
    } else if ((part = next(DAY_DOT_MONTH)) != null) {
      int inYear = part.group(3) == null ? now.getYear() : number(part, 3);
      date(LocalDate.of(inYear, number(part, 2), number(part, 1)));
    } else if ((part = next(DAY_AND_MONTH)) != null) {
      date(dayAndMonth(part.group(), number(part, 1), number(part, 3), number(part, 4)));
    } else if ((part = next(UNCLEAR)) != null) {
      throw new IllegalArgumentException(
          part.group() + " is ambiguous (day or month first): write 2026-12-20");
    } else if ((part = next(TIME)) != null) {
      int second = part.group(3) == null ? 0 : number(part, 3);
      time(LocalTime.of(hour(number(part, 1), part.group(4)), number(part, 2), second));
    } else if ((part = next(FULL_HOUR)) != null) {
      time(LocalTime.of(hour(number(part, 1), part.group(2)), 0));
    } else if (time != null && (part = next(OFFSET)) != null) {
      int minutes = part.group(3) == null ? 0 : number(part, 3);
      int sign = part.group(1).equals("-") ? -1 : 1;
      zone(ZoneOffset.ofHoursMinutes(sign * number(part, 2), sign * minutes));
    } else if ((part = next(YEAR)) != null && year == null) {
      year = number(part, 1);
    } else if ((part = next(DAY)) != null && day == null) {
      day = number(part, 1);
    } else if ((part = next(WORD)) != null) {
      word(part.group(1));
    } else {
      throw unreadable();
    }
  }

  /**
   * Resolves a date with the day first, as in most countries, or the month first, as in the US;
   * fails if both are possible.
   */
  private static LocalDate dayAndMonth(String written, int first, int second, int year) {
    if (first > MONTHS || first == second) {
      return LocalDate.of(year, second, first);
    }
    if (second > MONTHS) {
      return LocalDate.of(year, first, second);
    }
    throw new IllegalArgumentException(
        "%s is ambiguous (day or month first): write %s or %s"
            .formatted(
                written, LocalDate.of(year, second, first), LocalDate.of(year, first, second)));
  }

  private Matcher next(Pattern pattern) {
    Matcher matcher = pattern.matcher(text);
    if (!matcher.find(at)) {
      return null;
    }
    at = matcher.end();
    return matcher;
  }

  private static int number(Matcher part, int group) {
    return Integer.parseInt(part.group(group));
  }

  private static int hour(int hour, String half) {
    if (half == null) {
      return hour;
    }
    if (hour < 1 || hour > NOON) {
      throw new IllegalArgumentException("there is no " + hour + " " + half);
    }
    return hour % NOON + (half.equals("pm") ? NOON : 0);
  }

  private void date(LocalDate found) {
    if (date != null) {
      throw new IllegalArgumentException("it has two dates");
    }
    date = found;
  }

  private void time(LocalTime found) {
    if (time != null) {
      throw new IllegalArgumentException("it has two times of day");
    }
    time = found;
  }

  private void zone(ZoneId found) {
    if (zone != null || shortZone != null) {
      throw new IllegalArgumentException("it has two time zones");
    }
    zone = found;
  }

  private void word(String word) {
    switch (word) {
      case "at", "on", "of", "klo" -> {}
      case "today" -> date(now.toLocalDate());
      case "yesterday" -> date(now.toLocalDate().minusDays(1));
      case "noon" -> time(LocalTime.NOON);
      case "midnight" -> time(LocalTime.MIDNIGHT);
      case "z", "utc", "gmt" -> zone(ZoneOffset.UTC);
      default -> {
        if (!isMonth(word) && !isWeekday(word)) {
          namedZone(word);
        }
      }
    }
  }

  private boolean isMonth(String word) {
    for (Month each : Month.values()) {
      if (month == null && isShortFor(word, each.name())) {
        month = each;
        return true;
      }
    }
    return false;
  }

  private boolean isWeekday(String word) {
    for (DayOfWeek each : DayOfWeek.values()) {
      if (weekday == null && isShortFor(word, each.name())) {
        weekday = each;
        return true;
      }
    }
    return false;
  }

  private static boolean isShortFor(String word, String name) {
    String whole = name.toLowerCase(Locale.ROOT);
    return word.equals(whole) || (word.length() == 3 && whole.startsWith(word));
  }

  private void namedZone(String word) {
    if (zone instanceof ZoneOffset && word.contains("/")) {
      return; // the offset already determines the zone, as in 09:30+01:00[Europe/Berlin]
    }
    if (word.contains("/")) {
      zone(
          ZoneId.getAvailableZoneIds().stream()
              .filter(id -> id.equalsIgnoreCase(word))
              .findFirst()
              .map(ZoneId::of)
              .orElseThrow(() -> new IllegalArgumentException("unknown time zone " + word)));
      return;
    }
    if (time == null || !word.matches("[a-z]{3,5}")) {
      throw unreadable();
    }
    zone(null);
    shortZone = word;
  }

  private LocalDate day() {
    if ((date != null && (month != null || day != null || year != null))
        || (month == null) != (day == null)
        || (month == null && year != null)) {
      throw unreadable();
    }
    LocalDate found = date;
    if (month != null) {
      found = LocalDate.of(year == null ? now.getYear() : year, month, day);
    } else if (date == null) {
      found = today();
    }
    if (weekday != null && ((date == null && month == null) || found.getDayOfWeek() != weekday)) {
      throw new IllegalArgumentException(
          date == null && month == null
              ? "which " + weekday.name().toLowerCase(Locale.ROOT) + "? write the date"
              : found + " is not a " + weekday.name().toLowerCase(Locale.ROOT));
    }
    return found;
  }

  /** A time of day without a date means today, and must be in the past. */
  private LocalDate today() {
    ZonedDateTime zonedNow = zone == null ? now : now.withZoneSameInstant(zone);
    if (time.isAfter(zonedNow.toLocalTime())) {
      throw new IllegalArgumentException(
          "that time is later today: write \"yesterday " + time + "\" if you mean yesterday");
    }
    return zonedNow.toLocalDate();
  }

  private Instant resolved(LocalDateTime written) {
    ZoneId in = zone == null ? now.getZone() : zone;
    List<ZoneOffset> offsets = in.getRules().getValidOffsets(written);
    if (shortZone != null) {
      offsets = offsets.stream().filter(offset -> isCalled(written, offset, in)).toList();
      if (offsets.isEmpty()) {
        throw new IllegalArgumentException(
            "the time zone "
                + shortZone.toUpperCase(Locale.ROOT)
                + " is ambiguous: write an offset such as +01:00");
      }
    }
    if (offsets.isEmpty()) {
      ZoneOffsetTransition jump = in.getRules().getTransition(written);
      throw new IllegalArgumentException(
          "that local time does not exist: clocks jumped from "
              + jump.getDateTimeBefore().toLocalTime()
              + " to "
              + jump.getDateTimeAfter().toLocalTime());
    }
    if (offsets.size() > 1) {
      throw new IllegalArgumentException(
          "that local time occurred twice: add " + offsets.get(0) + " or " + offsets.get(1));
    }
    return written.toInstant(offsets.get(0));
  }

  /** Whether the zone had this abbreviation at that time. */
  private boolean isCalled(LocalDateTime written, ZoneOffset offset, ZoneId in) {
    return SHORT_ZONE
        .format(ZonedDateTime.ofInstant(written, offset, in))
        .equalsIgnoreCase(shortZone);
  }

  private static IllegalArgumentException unreadable() {
    return new IllegalArgumentException("not a time or revision; write " + Moment.EXAMPLES);
  }
}
