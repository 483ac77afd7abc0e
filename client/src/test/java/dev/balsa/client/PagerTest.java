package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The requests of a read of a whole range, against a sorted map that answers as etcd does. */
class PagerTest {

  private final long seed = Long.getLong("fuzz.seed", 161);
  private final Random random = new Random(seed);
  private final NavigableMap<Bytes, KeyValue> store = new TreeMap<>();
  private final List<RangeRequest> requests = new ArrayList<>();
  private long counted;

  PagerTest() {
    System.out.println("seed " + seed);
  }

  static GetResult read(NavigableMap<Bytes, KeyValue> store, RangeRequest request, long revision) {
    KeyRange range =
        KeyRange.between(Bytes.from(request.getKey()), Bytes.from(request.getRangeEnd()));
    List<KeyValue> all =
        store.tailMap(range.key()).values().stream()
            .takeWhile(it -> range.contains(it.key()))
            .toList();
    List<KeyValue> wanted =
        all.stream().filter(it -> it.modRevision() >= request.getMinModRevision()).toList();
    List<KeyValue> kvs = wanted.stream().limit(request.getLimit()).toList();
    Header header = Header.of(ResponseHeader.newBuilder().setRevision(revision).build());
    return new GetResult(header, kvs, kvs.size() < wanted.size(), all.size());
  }

  private void fill(int count, int valueBytes, IntFunction<Bytes> keys) {
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    store.clear();
    for (int i = 0; i < count; i++) {
      Bytes key = keys.apply(i);
      store.put(key, new KeyValue(key, value, 1, 1 + random.nextInt(4), 1, 0));
    }
  }

  private List<Bytes> scan(Get get, int pageSize) {
    requests.clear();
    counted = 0;
    List<Bytes> keys = new ArrayList<>();
    for (Pager rest = Pager.of(get.request(), random.nextBoolean(), pageSize); rest != null; ) {
      requests.add(rest.request());
      GetResult page = read(store, rest.request(), 1);
      counted += page.count();
      page.kvs().forEach(each -> keys.add(each.key()));
      rest = rest.after(page);
    }
    return keys;
  }

  /** Returns a key of few different bytes, among them the least and the greatest. */
  private Bytes awkwardKey() {
    byte[] letters = {0, 1, 'a', (byte) 0x80, (byte) 0xfe, (byte) 0xff};
    byte[] key = new byte[1 + random.nextInt(7)];
    for (int i = 0; i < key.length; i++) {
      key[i] = letters[random.nextInt(letters.length)];
    }
    return Bytes.wrap(key);
  }

  @Test
  void thePagesHaveEachKeyOfTheRangeOnceAndInOrder() {
    for (int round = 0; round < 300; round++) {
      fill(random.nextInt(1_000), 100_000 << random.nextInt(5), _ -> awkwardKey());
      KeyRange range =
          switch (random.nextInt(4)) {
            case 0 -> KeyRange.all();
            case 1 -> KeyRange.from(awkwardKey());
            case 2 -> KeyRange.prefix(Bytes.wrap(new byte[] {awkwardKey().at(0)}));
            default -> KeyRange.between(awkwardKey(), awkwardKey());
          };
      int limit = 1 + random.nextInt(2_000);
      long since = random.nextInt(5);
      assertEquals(
          store.values().stream()
              .filter(it -> range.contains(it.key()) && it.modRevision() >= since)
              .map(KeyValue::key)
              .limit(limit)
              .toList(),
          scan(Get.range(range).limit(limit).modifiedWithin(since, 0), 1 + random.nextInt(50)),
          "round " + round);
    }
  }

  @Test
  @Tag("extended")
  void aServerCountsEachKeyOnlyAFewTimesHoweverManyPagesThereAre() {
    Map<String, IntFunction<String>> ids =
        Map.of(
            "numbers", Integer::toString,
            "padded numbers", it -> String.format(Locale.ROOT, "%012d", it),
            "UUIDs", _ -> new UUID(random.nextLong(), random.nextLong()).toString(),
            "tenants", it -> "tenant-" + it % 7 + "/orders/" + random.nextLong());
    for (var each : new TreeMap<>(ids).entrySet()) {
      fill(20_000, 52_000, it -> Bytes.of("r/" + each.getValue().apply(it)));
      int keys = scan(Get.prefix("r/"), Integer.MAX_VALUE).size();
      assertEquals(store.size(), keys);
      // There are 250 pages, so reading each to the end of the range counts a key 125 times.
      assertTrue(counted < 25L * keys, each.getKey() + ": " + counted / keys + " times");
      assertTrue(requests.size() < 500, each.getKey() + ": " + requests.size() + " requests");
    }
  }

  @Test
  void aShortReadAndOneWithSmallPagesTakeNoExtraRequest() {
    fill(100_000, 100, it -> Bytes.of("r/" + it));
    scan(Get.prefix("r/"), Integer.MAX_VALUE);
    assertTrue(requests.stream().allMatch(it -> it.getRangeEnd().toStringUtf8().equals("r0")));
    fill(2_000, 100, it -> Bytes.of("r/" + it));
    scan(Get.prefix("r/"), 10);
    assertEquals(200, requests.size());
  }

  @Test
  @Tag("extended")
  void aRequestHasAtMostOneVeryLongKey() {
    fill(100, 0, it -> Bytes.of("r/" + it).plus(Bytes.wrap(new byte[1 << 20])));
    assertEquals(100, scan(Get.prefix("r/"), Integer.MAX_VALUE).size());
    assertTrue(requests.stream().allMatch(it -> it.getRangeEnd().size() <= 1_024));
  }
}
