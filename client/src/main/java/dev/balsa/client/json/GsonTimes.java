package dev.balsa.client.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.balsa.client.json.RecordFormat.UnfitException;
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

/**
 * Reads a value of {@code java.time} that a default Gson has stored as an object of its fields. The
 * application's Gson cannot be asked, because it reads them only from version 2.14 on.
 */
final class GsonTimes {

  private final JsonObject fields;

  private GsonTimes(JsonElement stored) {
    fields = stored.getAsJsonObject();
  }

  static Object read(Class<?> type, JsonElement stored) {
    GsonTimes it = new GsonTimes(stored);
    return switch (type.getSimpleName()) {
      case "Duration" -> Duration.ofSeconds(it.seconds(), it.number("nanos"));
      case "Instant" -> Instant.ofEpochSecond(it.seconds(), it.number("nanos"));
      case "LocalDate" -> it.date();
      case "LocalDateTime" -> it.dateTime();
      case "LocalTime" -> it.time();
      case "MonthDay" -> MonthDay.of(it.number("month"), it.number("day"));
      case "OffsetDateTime" ->
          OffsetDateTime.of(it.part("dateTime").dateTime(), it.part("offset").offset());
      case "OffsetTime" -> OffsetTime.of(it.part("time").time(), it.part("offset").offset());
      case "Period" -> Period.of(it.number("years"), it.number("months"), it.number("days"));
      case "Year" -> Year.of(it.number("year"));
      case "YearMonth" -> YearMonth.of(it.number("year"), it.number("month"));
      case "ZonedDateTime" ->
          ZonedDateTime.ofInstant(
              it.part("dateTime").dateTime(), it.part("offset").offset(), it.part("zone").zone());
      case "ZoneId" -> it.zone();
      case "ZoneOffset" -> it.offset();
      default -> throw new UnfitException("has a stored object for " + type.getName());
    };
  }

  private LocalDate date() {
    return LocalDate.of(number("year"), number("month"), number("day"));
  }

  private LocalTime time() {
    return LocalTime.of(number("hour"), number("minute"), number("second"), number("nano"));
  }

  private LocalDateTime dateTime() {
    return LocalDateTime.of(part("date").date(), part("time").time());
  }

  private ZoneOffset offset() {
    return ZoneOffset.ofTotalSeconds(number("totalSeconds"));
  }

  private ZoneId zone() {
    return fields.has("id") ? ZoneId.of(field("id").getAsString()) : offset();
  }

  private long seconds() {
    return field("seconds").getAsBigDecimal().longValueExact();
  }

  private int number(String name) {
    return field(name).getAsBigDecimal().intValueExact();
  }

  private GsonTimes part(String name) {
    return new GsonTimes(field(name));
  }

  private JsonElement field(String name) {
    if (!fields.has(name)) {
      throw new UnfitException("has a stored time without \"" + name + "\"");
    }
    return fields.get(name);
  }
}
