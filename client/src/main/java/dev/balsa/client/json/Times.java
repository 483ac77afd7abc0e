package dev.balsa.client.json;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.function.Function;

/**
 * Reads the values of {@code java.time} from their text, or from the object of fields that a
 * default Gson has stored. The application's Gson reads those only from version 2.14 on.
 */
record Times(Json fields) {

  /** Returns null for any other type. */
  static Function<String, ?> parserOf(Class<?> type) {
    return switch (type.getName().replace("java.time.", "")) {
      case "Duration" -> Duration::parse;
      case "Instant" -> Instant::parse;
      case "LocalDate" -> LocalDate::parse;
      case "LocalDateTime" -> LocalDateTime::parse;
      case "LocalTime" -> LocalTime::parse;
      case "MonthDay" -> MonthDay::parse;
      case "OffsetDateTime" -> OffsetDateTime::parse;
      case "OffsetTime" -> OffsetTime::parse;
      case "Period" -> Period::parse;
      case "Year" -> text -> Year.of(Integer.parseInt(text));
      case "YearMonth" -> YearMonth::parse;
      case "ZonedDateTime" -> ZonedDateTime::parse;
      case "ZoneId" -> ZoneId::of;
      case "ZoneOffset" -> ZoneOffset::of;
      default -> null;
    };
  }

  Object read(Class<?> type) {
    return switch (type.getName().replace("java.time.", "")) {
      case "Duration" -> Duration.ofSeconds(Long.parseLong(text("seconds")), get("nanos"));
      case "Instant" -> Instant.EPOCH.plus((Duration) read(Duration.class));
      case "LocalDate" -> LocalDate.of(get("year"), get("month"), get("day"));
      case "LocalDateTime" -> get("date", LocalDate.class).atTime(get("time", LocalTime.class));
      case "LocalTime" -> LocalTime.of(get("hour"), get("minute"), get("second"), get("nano"));
      case "MonthDay" -> MonthDay.of(get("month"), get("day"));
      case "OffsetDateTime" -> get("dateTime", LocalDateTime.class).atOffset(offset());
      case "OffsetTime" -> get("time", LocalTime.class).atOffset(offset());
      case "Period" -> Period.of(get("years"), get("months"), get("days"));
      case "Year" -> Year.of(get("year"));
      case "YearMonth" -> YearMonth.of(get("year"), get("month"));
      case "ZonedDateTime" ->
          ((OffsetDateTime) read(OffsetDateTime.class))
              .atZoneSameInstant(get("zone", ZoneId.class));
      case "ZoneId" -> fields.get("id") == null ? read(ZoneOffset.class) : ZoneId.of(text("id"));
      case "ZoneOffset" -> ZoneOffset.ofTotalSeconds(get("totalSeconds"));
      default -> throw new UnfitException("has a stored object for %s", type.getName());
    };
  }

  private ZoneOffset offset() {
    return get("offset", ZoneOffset.class);
  }

  private <T> T get(String name, Class<T> type) {
    return type.cast(new Times(fields.get(name)).read(type));
  }

  private int get(String name) {
    return Integer.parseInt(text(name));
  }

  private String text(String name) {
    UnfitException.require(fields.get(name) != null, "a time with the field " + name);
    return fields.get(name).string();
  }
}
