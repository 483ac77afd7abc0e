package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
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
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** The fields by which an index is ordered, with their cursors and ranges. */
@BalsaTest
@Timeout(60)
class IndexOrderTest {

  /** The cursors that release 0.2.0 has returned after the ID "é:" for these fields. */
  private static final Object[][] RELEASED = {
    {null, "OsOpOg"},
    {"a\0é😀", "MDphAAHDqfCfmIAAAMOpOg"},
    {-7, "LTc6w6k6"},
    {1_700_000_000_000L, "MTcwMDAwMDAwMDAwMDrDqTo"},
    {0.1f, "MC4xMDAwMDAwMDE0OTAxMTYxMjrDqTo"},
    {1e-9, "MS4wRS05OsOpOg"},
    {Double.POSITIVE_INFINITY, "MUUrNDAwOsOpOg"},
    {new BigDecimal("0.10"), "MC4xMDrDqTo"},
    {BigInteger.TEN.pow(30), "MTAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDrDqTo"},
    {Thread.State.BLOCKED, "MjrDqTo"},
    {true, "MTrDqTo"},
    {Duration.ofMillis(-1500), "LTEuNTAwMDAwMDAwOsOpOg"},
    {Instant.ofEpochSecond(1_700_000_000, 5), "MTcwMDAwMDAwMC4wMDAwMDAwMDU6w6k6"},
    {OffsetDateTime.parse("2020-01-01T12:00+05:00"), "MTU3Nzg2MjAwMC4wMDAwMDAwMDA6w6k6"},
    {ZonedDateTime.parse("2020-01-01T12:00Z"), "MTU3Nzg4MDAwMC4wMDAwMDAwMDA6w6k6"},
    {LocalDateTime.parse("2020-01-01T12:00"), "MTU3Nzg4MDAwMC4wMDAwMDAwMDA6w6k6"},
    {LocalDate.of(999, 12, 31), "LTMwNjEwMzEwNDAwLjAwMDAwMDAwMDrDqTo"},
    {Date.from(Instant.ofEpochMilli(1500)), "MS41MDAwMDAwMDA6w6k6"},
  };

  private record Site(URI address) {}

  private static final class Member {
    int rank;
    List<String> roles = new ArrayList<>();
  }

  private BalsaClient client;
  private MapCache<Integer> cache;

  @BeforeEach
  void open(EmbeddedBalsa balsa) {
    client = balsa.client();
    SharedMap<Integer> stock = Stock.of(client);
    stock.putAll(Map.of("😀", 2, "é:", 1, "a", 0)).await();
    cache = stock.cache().await();
  }

  @AfterEach
  void close() {
    cache.close();
  }

  private static List<Integer> values(SharedMap.Page<Integer> page) {
    return page.entries().stream().map(SharedMap.Entry::value).toList();
  }

  @Test
  void theCursorsOfTheLastReleaseStayValid() {
    for (Object[] each : RELEASED) {
      Comparable<?> field = (Comparable<?>) each[0];
      String cursor = (String) each[1];
      var up = cache.index(any -> 0, MapIndex.ascending(any -> field));
      var down = cache.index(any -> 0, MapIndex.descending(any -> field));
      assertEquals(cursor, up.page(0, null, 2).next());
      assertEquals(List.of(2), values(up.page(0, cursor, 9)), cursor);
      assertEquals(List.of(0), values(down.page(0, cursor, 9)), cursor);
    }
  }

  @Test
  void everyKindOfFieldHasItsOrderInPagesAndRanges() {
    List<List<Comparable<?>>> kinds =
        List.of(
            List.of(new UUID(-1, 5), new UUID(0, Long.MIN_VALUE), new UUID(0, Long.MAX_VALUE)),
            List.of('A', 'a', 'é'),
            List.of("z", "￮", "😀"),
            List.of(LocalTime.MIN, LocalTime.NOON, LocalTime.MAX),
            List.of(time("12:00+05:00"), time("11:00Z"), time("10:00-02:00")),
            List.of(Year.of(-1), Year.of(999), Year.of(2027)),
            List.of(YearMonth.of(2026, 12), YearMonth.of(2027, 2), YearMonth.of(2027, 10)),
            List.of(MonthDay.of(1, 31), MonthDay.of(2, 29), MonthDay.of(10, 1)),
            List.of(
                java.sql.Date.valueOf("1960-01-01"),
                java.sql.Timestamp.from(Instant.EPOCH),
                Instant.MAX),
            List.of(-1, 0.5f, BigInteger.TWO),
            List.of(-0.5, -0.0, Double.NaN));
    for (List<Comparable<?>> fields : kinds) {
      MapIndex<Integer, Integer> index = cache.index(any -> 0, MapIndex.descending(fields::get));
      String cursor = index.page(0, null, 2).next();
      assertEquals(List.of(2, 1, 0), index.get(0), fields::toString);
      assertEquals(List.of(0), values(index.page(0, cursor, 9)), fields::toString);
      assertEquals(List.of(0), index.below(fields.get(1)).get(0), fields::toString);
      assertEquals(List.of(2, 1), index.atLeast(fields.get(1)).get(0), fields::toString);
    }
  }

  private static OffsetTime time(String text) {
    return OffsetTime.parse(text);
  }

  private static void assertRefused(String cause, Executable call) {
    String message = assertThrows(IllegalArgumentException.class, call).getMessage();
    assertTrue(message.contains(cause), message);
  }

  @Test
  void anOrderThatCannotWorkIsRefusedAlsoWithoutRecords() {
    assertRefused("java.net.URI", () -> MapIndex.ascending(Site::address));
    try (MapCache<Site> empty = client.kv().map("sites/", Site.class).cache().await()) {
      assertRefused(
          "java.net.URI",
          () -> empty.index(it -> 0, MapIndex.descending(it -> it.address().normalize())));
    }
    Function<Integer, URI> untyped = number -> URI.create("a:" + number);
    assertRefused("java.net.URI", () -> cache.index(it -> 0, MapIndex.ascending(untyped)));
  }

  @Test
  void aRangeHasNoNullsAndRefusesWhatItCannotCompare() {
    var index = cache.index(any -> 0, MapIndex.ascending(it -> it == 0 ? null : it));
    assertEquals(List.of(1), index.below(1.5).get(0));
    assertRefused("java.time.Instant", () -> index.below(Instant.MAX).get(0));
    assertRefused("java.lang.String", () -> index.above("1").count(0));
    assertThrows(IllegalStateException.class, () -> cache.index(any -> 0).below(1));
  }

  @Test
  void aValueThatItsReaderModifiesLeavesTheIndexIntact() {
    SharedMap<Member> members = client.kv().map("members/", Member.class);
    for (int rank = 0; rank < 5; rank++) {
      Member member = new Member();
      member.rank = rank;
      member.roles.addAll(List.of("admin", "user", "user"));
      members.put("m" + rank, member).await();
    }
    try (MapCache<Member> all = members.cache().await()) {
      MapIndex<String, Member> byRole =
          all.indexEach(it -> it.roles, MapIndex.ascending(it -> it.rank));
      Member changed = all.get("m2").orElseThrow();
      changed.rank = 9;
      changed.roles = List.of("user");
      members.put("m2", changed).await();
      all.awaitOwnWrites().await();
      assertEquals(List.of(0, 1, 3, 4), byRole.get("admin").stream().map(it -> it.rank).toList());
      assertEquals(List.of(0, 1, 3, 4, 9), byRole.get("user").stream().map(it -> it.rank).toList());
    }
  }
}
