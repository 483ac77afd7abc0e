package dev.balsa.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.api.WellFormedText;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.invoke.SerializedLambda;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The values by which a {@link MapIndex} can be ordered. Each is text or stands for a number, so
 * that a cursor can hold it. Released cursors depend on these numbers.
 */
final class OrderField {

  /** Ten to this power is beyond every finite double. */
  private static final int INFINITE_EXPONENT = 400;

  private static final List<Class<?>> NUMBERS =
      List.of(
          Long.class,
          Integer.class,
          Short.class,
          Byte.class,
          Double.class,
          Float.class,
          BigDecimal.class,
          BigInteger.class);
  private static final List<Class<?>> INSTANTS =
      List.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, Date.class);

  /** Two values of one of these classes compare as their numbers do. */
  private static final List<Class<?>> NATURAL =
      List.of(
          Instant.class,
          LocalDate.class,
          LocalDateTime.class,
          UUID.class,
          Duration.class,
          Boolean.class,
          Character.class,
          LocalTime.class,
          Year.class,
          YearMonth.class,
          MonthDay.class);

  private static final List<Class<?>> OTHERS = List.of(String.class, Enum.class, OffsetTime.class);
  private static final List<Class<?>> TYPES =
      Stream.of(INSTANTS, NATURAL, NUMBERS, OTHERS).flatMap(List::stream).toList();

  /** Says that a class has no order that a cursor could hold. */
  static final class UnsupportedTypeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    UnsupportedTypeException(Class<?> type) {
      super(
          "an index is ordered by a string, character, number, boolean, enum, UUID, date, time or"
              + " duration, but not by a "
              + type.getName()
              + ": let the function return one of those");
    }
  }

  private OrderField() {}

  /** Refuses a lambda or method reference that can only return an unsupported class. */
  static void checkResultOf(Serializable function) {
    // Only its serialized form has the result type of a lambda. Nothing else is serialized.
    try (var probe =
        new ObjectOutputStream(OutputStream.nullOutputStream()) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected Object replaceObject(Object form) {
            if (form instanceof SerializedLambda lambda) {
              String signature = lambda.getInstantiatedMethodType();
              ClassLoader loader = function.getClass().getClassLoader();
              check(MethodType.fromMethodDescriptorString(signature, loader).returnType());
            }
            return null;
          }
        }) {
      probe.writeObject(function);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void check(Class<?> declared) {
    if (!declared.isInterface() // which an enum may implement
        && TYPES.stream()
            .noneMatch(it -> it.isAssignableFrom(declared) || declared.isAssignableFrom(it))) {
      throw new UnsupportedTypeException(declared);
    }
  }

  /** Returns the immutable form of a value that the other methods take. Null stays null. */
  static Object normalized(Object value) {
    return switch (value) {
      case null -> null;
      case Long _, Double _, Enum<?> _ -> value;
      case Integer _, Short _, Byte _ -> Long.valueOf(((Number) value).longValue());
      case Float number -> Double.valueOf(number.doubleValue());
      case String text -> WellFormedText.is(text) ? text : new String(text.getBytes(UTF_8), UTF_8);
      case Date date -> instantOf(date);
      default -> {
        if (!TYPES.contains(value.getClass())) {
          check(value.getClass());
        }
        yield value;
      }
    };
  }

  @SuppressWarnings("JavaUtilDate") // the application has chosen it
  private static Instant instantOf(Date date) {
    try {
      return date.toInstant();
    } catch (UnsupportedOperationException ofJavaSql) {
      return Instant.ofEpochMilli(date.getTime());
    }
  }

  /** Returns the same class for values that it makes sense to compare. */
  static Class<?> kindOf(Object value) {
    return switch (value) {
      case Number _ -> Number.class;
      case Enum<?> constant -> constant.getDeclaringClass();
      default -> INSTANTS.contains(value.getClass()) ? Instant.class : value.getClass();
    };
  }

  /** Null comes first, and text just after the number 0. */
  @SuppressWarnings("unchecked")
  static int compare(Object one, Object other) {
    if (one == null || other == null) {
      return Boolean.compare(one != null, other != null);
    } else if (one instanceof String text && other instanceof String otherText) {
      return compareAsUtf8(text, otherText);
    } else if (one instanceof Double a && other instanceof Double b && !a.isNaN() && !b.isNaN()) {
      return Double.compare(a + 0.0, b + 0.0); // the sum turns -0.0 into 0.0
    } else if (one.getClass() == other.getClass() && NATURAL.contains(one.getClass())) {
      return ((Comparable<Object>) one).compareTo(other);
    }
    int order = numberOf(one).compareTo(numberOf(other));
    return order != 0 ? order : Boolean.compare(one instanceof String, other instanceof String);
  }

  private static int compareAsUtf8(String one, String other) {
    for (int i = 0, end = Math.min(one.length(), other.length()); i < end; i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return Integer.compare(one.length(), other.length());
  }

  @SuppressWarnings("EnumOrdinal") // it is the natural order of an enum
  static BigDecimal numberOf(Object value) {
    return switch (value) {
      case Long number -> BigDecimal.valueOf(number);
      case String _ -> BigDecimal.ZERO;
      case Instant time -> seconds(time.getEpochSecond(), time.getNano());
      case Double number when number.isInfinite() || number.isNaN() ->
          BigDecimal.valueOf(Double.compare(number, 0), -INFINITE_EXPONENT);
      case Double number -> BigDecimal.valueOf(number);
      case BigDecimal number -> number;
      case BigInteger number -> new BigDecimal(number);
      case Enum<?> constant -> BigDecimal.valueOf(constant.ordinal());
      case Boolean flag -> flag ? BigDecimal.ONE : BigDecimal.ZERO;
      case Duration span -> seconds(span.getSeconds(), span.getNano());
      case OffsetDateTime time -> numberOf(time.toInstant());
      case ZonedDateTime time -> numberOf(time.toInstant());
      case LocalDateTime time -> numberOf(time.toInstant(ZoneOffset.UTC));
      case LocalDate day -> numberOf(day.atStartOfDay());
      case LocalTime time -> numberOf(time.atDate(LocalDate.EPOCH));
      case OffsetTime time -> numberOf(time.atDate(LocalDate.EPOCH));
      case Year year -> BigDecimal.valueOf(year.getValue());
      case YearMonth month -> numberOf(month.atDay(1));
      case MonthDay day -> BigDecimal.valueOf(day.getMonthValue() * 100L + day.getDayOfMonth());
      case Character letter -> BigDecimal.valueOf(letter.charValue());
      case UUID id ->
          new BigDecimal(
              BigInteger.valueOf(id.getMostSignificantBits())
                  .shiftLeft(Long.SIZE)
                  .add(BigInteger.valueOf(id.getLeastSignificantBits())));
      default -> throw new UnsupportedTypeException(value.getClass());
    };
  }

  private static BigDecimal seconds(long whole, int nanos) {
    return BigDecimal.valueOf(whole).add(BigDecimal.valueOf(nanos, 9));
  }
}
