package dev.balsa.server.state.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MomentTest {

  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  /** A Sunday. */
  private static final ZonedDateTime NOW = ZonedDateTime.of(2026, 12, 20, 10, 0, 0, 0, BERLIN);

  private static void same(String expected, String... spellings) {
    for (String text : spellings) {
      assertEquals(new Moment.Time(Instant.parse(expected)), Moment.parse(text, NOW), text);
    }
  }

  private static String complaint(String text) {
    return assertThrows(IllegalArgumentException.class, () -> Moment.parse(text, NOW), text)
        .getMessage();
  }

  @Test
  void parsesRelativeTimesInAllSpellings() {
    same("2026-12-20T08:50:00Z", "10m", "10M", " 10 min ", "-10m", "10 minutes ago", "600s");
    same("2026-12-20T07:30:00Z", "1h30m", "1h 30m", "1.5h", "1,5 hours", "1 hour, 30 mins");
    same("2026-12-18T09:00:00Z", "2d", "2 days ago", "48h");
  }

  @Test
  void aTimeOfDayMeansToday() {
    same("2026-12-20T08:30:00Z", "09:30", "9:30", "9:30 AM", "09:30:00", "today 09:30");
    same("2026-12-20T08:00:00Z", "9am", "09:00", "08:00Z", "08:00 UTC");
    same("2026-12-19T17:00:00Z", "yesterday 18:00", "Yesterday at 6pm", "2026-12-19 18:00");
    assertTrue(complaint("18:00").contains("yesterday 18:00"), complaint("18:00"));
  }

  @Test
  void aDateIsReadAsIsoLogsAndPeopleWriteIt() {
    same(
        "2026-12-20T08:30:15Z",
        "2026-12-20T09:30:15",
        "2026-12-20 09:30:15",
        "2026-12-20t08:30:15z",
        "2026-12-20T08:30:15.250Z",
        "2026-12-20T09:30:15+01:00",
        "2026-12-20T09:30:15+0100",
        "2026-12-20 03:30:15 -05",
        "2026-12-20T09:30:15[Europe/Berlin]",
        "2026-12-20T09:30:15+01:00[Europe/Berlin]",
        "2026-12-20 17:30:15 asia/tokyo",
        "2026/12/20 09:30:15",
        "20.12.2026 09:30:15",
        "Sun Dec 20 08:30:15 UTC 2026",
        "Sun Dec 20 09:30:15 CET 2026",
        "Sun, 20 Dec 2026 08:30:15 GMT",
        "20 December 2026, 9:30:15 am",
        "@1797755415",
        "@1797755415000");
    same("2026-12-18T23:00:00Z", "2026-12-19", "19.12.2026", "Dec 19", "yesterday");
  }

  /** The output of {@code toLocaleString()}, and so of web pages with times, in these languages. */
  @Test
  void aTimeIsReadAsBrowsersAroundTheWorldShowIt() {
    same(
        "2026-12-19T21:57:00Z",
        "12/19/2026, 10:57:00 PM",
        "12/19/2026, 10:57:00\u202fPM",
        "19/12/2026, 22:57:00",
        "19/12/2026 22:57:00",
        "19/12/2026, 10:57:00 pm",
        "19/12/2026, 10:57:00 p.m.",
        "19/12/2026, 10:57:00 μ.μ.",
        "2026-12-19, 10:57:00 p.m.",
        "19-12-2026, 22:57:00",
        "19.12.2026, 22:57:00",
        "19.12.2026, 22.57.00",
        "19.12.2026 klo 22.57.00",
        "19. 12. 2026 22:57:00",
        "19. 12. 2026. 22:57:00",
        "2026. 12. 19. 22:57:00",
        "2026. 12. 19. PM 10:57:00",
        "2026/12/19 下午10:57:00",
        "2026.12.19 22:57:00",
        "22:57:00 19/12/2026");
    same("2026-05-05T08:00:00Z", "05/05/2026 10:00");
  }

  @Test
  void aBareNumberIsARevision() {
    assertEquals(new Moment.Revision(57), Moment.parse("57", NOW));
    assertEquals(new Moment.Revision(57), Moment.parse("rev 57", NOW));
    assertEquals(new Moment.Revision(1_234_567), Moment.parse("1\u202f234 567", NOW));
    assertEquals(new Moment.Now(), Moment.parse("NOW", NOW));
  }

  @Test
  void rejectsAmbiguousOrInvalidInputWithTheCause() {
    for (List<String> each :
        List.of(
            List.of(
                "03/04/2026, 10:57",
                "is ambiguous (day or month first): write 2026-04-03 or 2026-03-04"),
            List.of("3/4/26", "is ambiguous (day or month first)"),
            List.of("13/13/2026", "there is no month 13"),
            List.of("2026-10-25 02:30", "that local time occurred twice: add +02:00 or +01:00"),
            List.of(
                "2026-03-29 02:30",
                "that local time does not exist: clocks jumped from 02:00 to 03:00"),
            List.of("2027-01-01", "in the future"),
            List.of("+10m", "in the future"),
            List.of("2026-02-30", "invalid date 'february 30'"),
            List.of("25:00", "there is no hour 25"),
            List.of("Mon Dec 14 2026 IST", "not a time or revision"),
            List.of("2026-12-14 09:00 IST", "write an offset"),
            List.of("Tue Dec 14 2026", "2026-12-14 is not a tuesday"),
            List.of("monday 09:00", "which monday"),
            List.of("0", "no such revision"),
            List.of("99999999999999999999", "no such revision"),
            List.of("", "10m, 09:30, 2026-12-20T09:30"),
            List.of("soon", "10m, 09:30, 2026-12-20T09:30"))) {
      String complaint = complaint(each.get(0));
      assertTrue(complaint.contains(each.get(1)), complaint);
    }
    same("2026-10-25T00:30:00Z", "2026-10-25 02:30 CEST", "2026-10-25T02:30+02:00");
  }

  @Test
  void printedTimesRoundTripInEveryZone() {
    List<String> patterns =
        List.of(
            "yyyy-MM-dd HH:mm:ss xxx",
            "yyyy-MM-dd'T'HH:mm:ssX",
            "EEE MMM d HH:mm:ss 'UTC'x yyyy",
            "EEE, dd MMM yyyy HH:mm:ss xx",
            "d MMMM yyyy h:mm:ss a xxx",
            "dd.MM.yyyy, HH:mm:ss VV");
    List<String> zones =
        ZoneId.getAvailableZoneIds().stream()
            .filter(id -> id.matches("[A-Z][a-z]+/[A-Z].*"))
            .sorted()
            .toList();
    for (long seed = 1; seed <= 3_000; seed++) {
      Random random = new Random(seed);
      Instant moment = Instant.ofEpochSecond(random.nextLong(NOW.toEpochSecond()));
      ZoneId zone = ZoneId.of(zones.get(random.nextInt(zones.size())));
      ZonedDateTime there = moment.atZone(zone);
      int which = random.nextInt(patterns.size());
      if (there.getOffset().getTotalSeconds() % 60 != 0
          || zone.getRules().getValidOffsets(there.toLocalDateTime()).size() > 1) {
        continue;
      }
      String text = DateTimeFormatter.ofPattern(patterns.get(which), Locale.US).format(there);
      String input =
          random.nextBoolean() ? text.toUpperCase(Locale.ROOT) : " " + text.replace(" ", "  ");
      assertEquals(
          new Moment.Time(moment), Moment.parse(input, NOW), "seed " + seed + ": " + input);
    }
  }

  @Test
  void anyTextIsReadOrRefusedInOneLine() {
    String[] bits = {
      "2026",
      "-",
      "12",
      ":",
      "30",
      " ",
      "T",
      "z",
      "+",
      "01",
      ".",
      "/",
      "dec",
      "mon",
      "pm",
      "h",
      "m",
      "@",
      "yesterday",
      "CET",
      "[",
      "]",
      ",",
      "Europe/Berlin",
      "ago",
      "\u00a0",
      "\u0660",
      "99999",
      "0"
    };
    for (long seed = 1; seed <= 10_000; seed++) {
      Random random = new Random(seed);
      StringBuilder text = new StringBuilder();
      for (int i = random.nextInt(9); i >= 0; i--) {
        text.append(bits[random.nextInt(bits.length)]);
      }
      try {
        Moment moment = Moment.parse(text.toString(), NOW);
        assertFalse(
            moment instanceof Moment.Time time && time.instant().isAfter(NOW.toInstant()),
            text.toString());
      } catch (IllegalArgumentException refused) {
        assertEquals(1, refused.getMessage().lines().count(), "seed " + seed + ": " + text);
      }
    }
  }
}
