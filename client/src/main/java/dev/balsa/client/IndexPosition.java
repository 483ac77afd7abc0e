package dev.balsa.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.Date;

/**
 * The place of a record in a {@link MapIndex}: its order field, and then its ID. The field becomes
 * a number or text, so that a cursor can hold the place, also after the record is gone.
 */
final class IndexPosition {

  static final Comparator<IndexPosition> ASCENDING =
      Comparator.comparing(
              (IndexPosition each) -> each.number, Comparator.nullsFirst(BigDecimal::compareTo))
          .thenComparing(each -> each.text, Arrays::compareUnsigned);

  /** Ten to this power is beyond every finite double. */
  private static final int INFINITE_EXPONENT = 400;

  /** Null if the field is null. */
  private final BigDecimal number;

  /** The field, if it is text, and the ID. */
  private final byte[] text;

  private IndexPosition(BigDecimal number, byte[] text) {
    this.number = number;
    this.text = text;
  }

  static IndexPosition of(Object field, String id) {
    if (field instanceof String string) { // two zeros end it, and sort before all that it can hold
      String both = string.replace("\0", "\0\1") + "\0\0" + id;
      return new IndexPosition(BigDecimal.ZERO, both.getBytes(UTF_8));
    }
    return new IndexPosition(field == null ? null : numberOf(field), id.getBytes(UTF_8));
  }

  @SuppressWarnings("EnumOrdinal") // it is the natural order of an enum
  private static BigDecimal numberOf(Object field) {
    if (field instanceof Long
        || field instanceof Integer
        || field instanceof Short
        || field instanceof Byte) {
      return BigDecimal.valueOf(((Number) field).longValue());
    } else if (field instanceof Double || field instanceof Float) {
      double value = ((Number) field).doubleValue();
      return Double.isFinite(value)
          ? BigDecimal.valueOf(value)
          : BigDecimal.valueOf(Double.compare(value, 0), -INFINITE_EXPONENT);
    } else if (field instanceof BigDecimal decimal) {
      return decimal;
    } else if (field instanceof BigInteger integer) {
      return new BigDecimal(integer);
    } else if (field instanceof Enum<?> constant) {
      return BigDecimal.valueOf(constant.ordinal());
    } else if (field instanceof Boolean flag) {
      return flag ? BigDecimal.ONE : BigDecimal.ZERO;
    } else if (field instanceof Duration span) {
      return BigDecimal.valueOf(span.getSeconds()).add(BigDecimal.valueOf(span.getNano(), 9));
    }
    Instant time = timeOf(field);
    return numberOf(Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
  }

  private static Instant timeOf(Object field) {
    if (field instanceof Instant instant) {
      return instant;
    } else if (field instanceof OffsetDateTime time) {
      return time.toInstant();
    } else if (field instanceof ZonedDateTime time) {
      return time.toInstant();
    } else if (field instanceof LocalDateTime time) {
      return time.toInstant(ZoneOffset.UTC);
    } else if (field instanceof LocalDate day) {
      return day.atStartOfDay().toInstant(ZoneOffset.UTC);
    } else if (field instanceof Date date) {
      return date.toInstant();
    }
    throw new IllegalArgumentException(
        "an index is ordered by a string, number, boolean, enum, date, point in time or duration, but not by a "
            + field.getClass().getName());
  }

  String cursor() {
    String both = (number == null ? "" : number) + ":" + new String(text, ISO_8859_1);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(both.getBytes(ISO_8859_1));
  }

  static IndexPosition ofCursor(String cursor) {
    try {
      String both = new String(Base64.getUrlDecoder().decode(cursor.strip()), ISO_8859_1);
      int colon = both.indexOf(':');
      return new IndexPosition(
          colon == 0 ? null : new BigDecimal(both.substring(0, colon)),
          both.substring(colon + 1).getBytes(ISO_8859_1));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("the cursor is not one that an index has returned", e);
    }
  }
}
