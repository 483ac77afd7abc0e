package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.Bytes;
import dev.balsa.client.IdRange;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** A map lists a range of its IDs in either direction, without a cache. */
class IdRangeTest extends OnEachServer {

  private static final List<String> LETTERS = List.of("\0", "/", "a", "b", "\uffff", "😀");
  private static final Comparator<String> AS_UTF8 = Comparator.comparing(Bytes::of);

  private static String id(Random random) {
    StringBuilder id = new StringBuilder();
    random.ints(random.nextInt(4), 0, LETTERS.size()).forEach(i -> id.append(LETTERS.get(i)));
    return id.toString();
  }

  private static List<String> list(SharedMap<String> map, IdRange range, int limit) {
    List<String> ids = new ArrayList<>();
    String cursor = null;
    do {
      SharedMap.Page<String> page = map.page(range, cursor, limit).await();
      page.entries().forEach(each -> ids.add(each.id()));
      cursor = page.next();
    } while (cursor != null);
    return ids;
  }

  @Test
  void pagesGiveWhatAFilterOfTheSortedIdsGives() {
    long seed = Long.getLong("fuzz.seed", 1);
    IO.println("seed " + seed);
    Random random = new Random(seed);
    for (String prefix : List.of("", "m/")) {
      SharedMap<String> map = client.kv().map(prefix, ValueCodec.text());
      Map<String, String> records = new HashMap<>();
      random.ints(40).forEach(_ -> records.put(id(random), "value"));
      records.keySet().removeIf(id -> (prefix + id).isEmpty());
      map.putAll(records).await();
      for (int i = 0; i < 40; i++) {
        String start = random.nextBoolean() ? "" : LETTERS.get(random.nextInt(LETTERS.size()));
        IdRange range = IdRange.prefix(start);
        List<String> expected = new ArrayList<>(records.keySet());
        expected.removeIf(id -> !id.startsWith(start));
        for (int limits = random.nextInt(3); limits > 0; limits--) {
          String limit = id(random);
          int kind = random.nextInt(4);
          range =
              List.of(
                      range.atLeast(limit),
                      range.above(limit),
                      range.atMost(limit),
                      range.below(limit))
                  .get(kind);
          IntPredicate stays =
              List.<IntPredicate>of(c -> c >= 0, c -> c > 0, c -> c <= 0, c -> c < 0).get(kind);
          expected.removeIf(id -> !stays.test(AS_UTF8.compare(id, limit)));
        }
        expected.sort(AS_UTF8);
        assertEquals(expected, list(map, range, 1 + random.nextInt(20)));
        assertEquals(expected.reversed(), list(map, range.descending(), 1 + random.nextInt(20)));
      }
    }
  }

  @Test
  void theCursorOfAnotherRangeDoesNotLeadOutOfThisOne() {
    SharedMap<String> map = client.kv().map("logins/", ValueCodec.text());
    map.putAll(Map.of("a/1", "", "a/2", "", "b/1", "", "c/1", "", "c/2", "")).await();
    String low = map.page(IdRange.all(), null, 1).await().next();
    String high = map.page(IdRange.all().descending(), null, 1).await().next();
    IdRange own = IdRange.prefix("b/");
    for (var page : List.of(map.page(own, low, 9), map.page(own.descending(), high, 9))) {
      assertEquals(
          List.of("b/1"), page.await().entries().stream().map(SharedMap.Entry::id).toList());
    }
  }
}
