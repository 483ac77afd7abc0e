package dev.balsa.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.annotations.SerializedName;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Kv;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.testkit.BalsaTest;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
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
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The format of {@code kv.map(prefix, type)}. The golden files must never change. */
@BalsaTest
class RecordFormatTest {

  private Kv kv;

  enum Color {
    RED {
      @Override
      public String toString() {
        return "like a rose";
      }
    },
    @SerializedName("green")
    GREEN
  }

  record Point(int x, int y) {}

  record Box<T>(T content) {}

  record Scalars(
      String text,
      char letter,
      boolean flag,
      byte tiny,
      short small,
      int number,
      long big,
      float rough,
      Double fine,
      Integer none,
      BigDecimal price,
      BigInteger huge,
      UUID id,
      URI link,
      Currency currency,
      Locale locale,
      Color color) {}

  record Times(
      Instant instant,
      LocalDate date,
      LocalTime time,
      LocalDateTime local,
      OffsetDateTime offset,
      OffsetTime offsetTime,
      ZonedDateTime zoned,
      Duration duration,
      Period period,
      Year year,
      YearMonth month,
      MonthDay day,
      ZoneId zone,
      ZoneOffset shift,
      DayOfWeek weekday) {}

  record Containers(
      List<String> list,
      Set<Point> set,
      SortedSet<String> sorted,
      EnumSet<Color> colors,
      EnumMap<Color, Integer> byColor,
      Map<Long, ? extends List<Box<Point>>> byId,
      Map<Boolean, UUID> byFlag) {}

  record Common(Scalars scalars, Times times, Containers containers) {}

  /** What a default Gson cannot store. */
  record Further(
      Optional<Point> present,
      Optional<String> empty,
      List<Double> special,
      Map<Point, String> byPoint,
      Map<LocalDate, String> byDate,
      String halfPair,
      ZoneId region,
      YearMonth far) {}

  private static final ZonedDateTime PARIS =
      ZonedDateTime.parse("2030-10-27T02:30:00.000000001+01:00[Europe/Paris]");

  static final Common COMMON =
      new Common(
          new Scalars(
              "<é\"😀\n",
              'x',
              true,
              Byte.MIN_VALUE,
              Short.MAX_VALUE,
              -1,
              Long.MAX_VALUE,
              0.1f,
              1e-300,
              null,
              new BigDecimal("1.10000000000000000000010"),
              BigInteger.TWO.pow(100),
              new UUID(1, 2),
              URI.create("mailto:ada@example.com"),
              Currency.getInstance("EUR"),
              Locale.GERMANY,
              Color.GREEN),
          new Times(
              PARIS.toInstant(),
              PARIS.toLocalDate(),
              PARIS.toLocalTime(),
              PARIS.toLocalDateTime(),
              PARIS.toOffsetDateTime(),
              PARIS.toOffsetDateTime().toOffsetTime(),
              PARIS,
              Duration.ofMillis(-1_500),
              Period.of(1, 2, 3),
              Year.of(5),
              YearMonth.from(PARIS),
              MonthDay.from(PARIS),
              ZoneOffset.UTC,
              PARIS.getOffset(),
              PARIS.getDayOfWeek()),
          new Containers(
              Arrays.asList("a", null),
              Set.of(new Point(1, 2)),
              new TreeSet<>(Set.of("b", "a")),
              EnumSet.allOf(Color.class),
              new EnumMap<>(Map.of(Color.RED, 1, Color.GREEN, 2)),
              Map.of(7L, List.of(new Box<>(new Point(3, 4)))),
              Map.of(true, new UUID(3, 4))));

  static final Further FURTHER =
      new Further(
          Optional.of(new Point(1, 2)),
          Optional.empty(),
          List.of(Double.NaN, Double.NEGATIVE_INFINITY, -0.0),
          Map.of(new Point(1, 2), "a"),
          Collections.singletonMap(PARIS.toLocalDate(), null),
          "a\ud83d",
          PARIS.getZone(),
          YearMonth.of(10_000, 1));

  @BeforeEach
  void open(BalsaClient client) {
    kv = client.kv();
  }

  private static Bytes golden(String name) throws IOException {
    try (var in = RecordFormatTest.class.getResourceAsStream("records/" + name + ".json")) {
      return Bytes.of(new String(in.readAllBytes(), UTF_8).strip());
    }
  }

  private <V> V readBack(Class<V> type, V value) {
    SharedMap<V> map = kv.map("a/", type);
    map.put("1", value).await();
    return map.get("1").await().orElseThrow();
  }

  private static String assertFails(Class<? extends Exception> type, Executable call, String part) {
    String message = assertThrows(type, call).getMessage();
    assertTrue(message.contains(part), message);
    return message;
  }

  @Test
  void theFormatIsThatOfTheGoldenFiles() throws IOException {
    assertGoldenFiles(kv);
  }

  static void assertGoldenFiles(Kv kv) throws IOException {
    assertEquals(golden("common").utf8(), kv.map("a/", Common.class).encode("1", COMMON).utf8());
    assertEquals(COMMON, kv.map("a/", Common.class).decode("1", golden("common")));
    assertEquals(COMMON, kv.map("a/", Common.class).decode("1", golden("common-by-gson")));
    assertEquals(golden("further").utf8(), kv.map("a/", Further.class).encode("1", FURTHER).utf8());
    assertEquals(FURTHER, kv.map("a/", Further.class).decode("1", golden("further")));
  }

  @Test
  void whatTheDefaultGsonStoredIsReadAndUpdated() throws IOException {
    SharedMap<Common> map = kv.map("a/", Common.class);
    kv.put(map.key("1"), golden("common-by-gson")).await();
    assertEquals(COMMON, map.asMap().get("1"));
    map.compute("1", (_, it) -> new Common(null, it.times, it.containers)).await();
    assertEquals(new Common(null, COMMON.times, COMMON.containers), map.asMap().get("1"));
  }

  static class Base<T> {
    T inherited;
    String theme = "dark";
  }

  static final class Plain extends Base<List<Long>> {
    final int[][] grid;
    transient String cached;
    Optional<String> note;
    Plain next;

    Plain(int[][] grid) {
      this.grid = grid;
      note = Optional.empty();
    }
  }

  @Test
  void aPlainClassIsStoredByItsFields() {
    Plain plain = new Plain(new int[][] {{1}, {}});
    plain.inherited = List.of(1L);
    plain.theme = null;
    plain.cached = "x";
    Plain read = readBack(Plain.class, plain);
    assertArrayEquals(plain.grid, read.grid);
    assertEquals(List.of(1L), read.inherited);
    assertNull(read.theme);
    assertNull(read.cached);
    assertEquals(Optional.empty(), kv.map("a/", Plain.class).decode("1", Bytes.of("{}")).note);
  }

  @Test
  void bytesAreStoredInBase64() {
    Bytes bytes = Bytes.of(new byte[] {1, -1});
    assertEquals("\"Af8=\"", kv.map("a/", Bytes.class).encode("1", bytes).utf8());
    assertEquals(bytes, readBack(Bytes.class, bytes));
  }

  record Member(List<String> roles) {}

  @Test
  void onlyTheValuesOfACacheHaveUnmodifiableCollections() {
    SharedMap<Member> members = kv.map("a/", Member.class);
    members.put("1", new Member(List.of("USER"))).await();
    try (var cache = members.cache().await()) {
      List<String> shared = cache.get("1").orElseThrow().roles();
      assertThrows(UnsupportedOperationException.class, () -> shared.add("ADMIN"));
    }
    assertTrue(members.asMap().get("1").roles().add("ADMIN"));
  }

  @Test
  void anErrorOfACodecMakesTheRecordUnreadableAndLeavesItsCacheRunning() {
    Map<String, Error> errors =
        Map.of(
            "deep",
            new StackOverflowError(),
            "linked",
            new NoClassDefFoundError(),
            "any",
            new Error("SECRET"));
    ValueCodec<String> failing =
        ValueCodec.ofText(
            text -> text,
            text -> {
              if (errors.containsKey(text)) {
                throw errors.get(text);
              }
              return text;
            });
    SharedMap<String> map = kv.map("a/", failing);
    map.put("1", "old").await();
    try (var cache = map.cache().await()) {
      for (String each : errors.keySet()) {
        map.put("1", each).await();
        map.put("2", "after " + each).await();
        cache.sync().await();
        String message = assertFails(InvalidRequestException.class, () -> cache.get("1"), "a/1");
        assertFalse(message.contains("SECRET"), message);
        assertEquals(Optional.of("after " + each), cache.get("2"));
      }
    }
  }

  @Test
  void aNumberOfAnyLengthReadsBack() {
    BigDecimal number = new BigDecimal(BigInteger.TEN.pow(12_000).negate(), 20_000);
    assertEquals(number, readBack(BigDecimal.class, number));
  }

  record WithObject(List<Object> bad) {}

  record WithInterface(List<Runnable> bad) {}

  record WithAbstract(Number bad) {}

  record WithCalendar(Calendar bad) {}

  record WithNestedOptional(Optional<Optional<String>> bad) {}

  record WithRaw(Box<?> box) {}

  record WithTwins(@SerializedName("bad") int one, int bad) {}

  @SuppressWarnings("ClassCanBeStatic")
  final class Inner {}

  record WithInner(Inner bad) {}

  @Test
  void aClassThatWouldNotReadBackIsRefusedWithTheField() {
    for (Class<?> type :
        List.of(
            WithObject.class,
            WithInterface.class,
            WithAbstract.class,
            WithCalendar.class,
            WithNestedOptional.class,
            WithTwins.class,
            WithInner.class)) {
      assertFails(IllegalArgumentException.class, () -> kv.map("a/", type), ".bad would not read");
    }
    assertFails(IllegalArgumentException.class, () -> kv.map("a/", WithRaw.class), "Box.content");
    assertFails(IllegalArgumentException.class, () -> kv.map("a/", List.class), "would not read");
  }

  static class Animal {}

  static final class Dog extends Animal {}

  record Risky(Dog dog, List<Animal> animals, SortedSet<String> sorted, Map<String, Long> map) {}

  @Test
  void aValueThatWouldNotReadBackIsRefusedWithTheField() {
    Map.of(
            "Risky.animals", new Risky(null, List.of(new Dog()), null, null),
            "field sorted", new Risky(null, null, new TreeSet<>(Comparator.reverseOrder()), null),
            "Risky.map", new Risky(null, null, null, Collections.singletonMap(null, 1L)))
        .forEach(
            (field, value) ->
                assertFails(
                    IllegalArgumentException.class, () -> readBack(Risky.class, value), field));
    Plain plain = new Plain(null);
    plain.next = plain;
    assertFails(IllegalArgumentException.class, () -> readBack(Plain.class, plain), "Plain.next");
    plain.note = null;
    assertFails(IllegalArgumentException.class, () -> readBack(Plain.class, plain), "Plain.note");
  }

  @Test
  void aStoredValueThatDoesNotFitNamesItsFieldButIsNotQuoted() {
    Map.of(
            "color", "\"SECRET\"",
            "tiny", "200",
            "big", "9223372036854775808",
            "flag", "\"SECRET\"",
            "id", "\"SECRET\"",
            "text", "[\"SECRET\"]")
        .forEach(
            (field, value) -> {
              Bytes stored = Bytes.of("{\"" + field + "\":" + value + "}");
              String message =
                  assertFails(
                      InvalidRequestException.class,
                      () -> kv.map("a/", Scalars.class).decode("1", stored),
                      "Scalars." + field);
              assertFalse(message.contains("SECRET"), message);
            });
  }
}
