package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CacheSize;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapIndex;
import dev.balsa.client.Op;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads by ID take no lock, and still see whole revisions. */
@BalsaTest
@Timeout(120)
class CacheReadersTest {

  private static final int IDS = 40;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicBoolean done = new AtomicBoolean();
  private BalsaClient client;
  private SharedMap<Integer> stock;
  private MapCache<Integer> cache;

  @BeforeEach
  void open(EmbeddedBalsa balsa) {
    client = balsa.clientBuilder().build();
    stock = Stock.of(client);
    cache = stock.cache().await();
  }

  @AfterEach
  void close() {
    done.set(true);
    threads.shutdownNow();
    client.close();
  }

  /** Gives all lasting records one value. Others come and go, and so move them in the table. */
  private long writeRound(int round) {
    List<Op> ops = new ArrayList<>();
    for (int i = 0; i < IDS; i++) {
      ops.add(stock.putOp("id" + i, round));
      ops.add(stock.removeOp(i + "-" + (round - 1)));
      if (i < round % IDS) {
        ops.add(stock.putOp(i + "-" + round, round));
      }
    }
    return client.kv().commit(Txn.of(ops.toArray(Op[]::new))).await().revision();
  }

  @Test
  void aReaderThatHasSeenOneKeyOfATransactionSeesTheOthers() throws Exception {
    long seed = Long.getLong("fuzz.seed", 173);
    System.out.println("seed " + seed);
    // With so many, a revision changes the table, and does not replace it.
    Map<String, Integer> others = new HashMap<>();
    for (int i = 0; i < 8 * IDS; i++) {
      others.put("other" + i, Integer.MAX_VALUE);
    }
    stock.putAll(others).await();
    cache.awaitRevision(writeRound(0)).await();
    KeyRangeCache range = KeyRangeCache.follow(client, KeyRange.prefix("stock/"));
    MapIndex<Integer, Integer> index = cache.index(any -> 0, MapIndex.ascending(it -> it));
    List<IntUnaryOperator> reads =
        List.of(
            i -> cache.get("id" + i).orElseThrow(),
            i -> i == 0 ? index.get(0).getFirst() : cache.get("id" + i).orElseThrow(),
            i -> Integer.parseInt(range.get("stock/id" + i).orElseThrow().valueText()));
    List<Future<?>> readers = new ArrayList<>();
    for (IntUnaryOperator read : reads) {
      Random random = new Random(seed + readers.size());
      readers.add(
          threads.submit(
              () -> {
                for (int seen = 0; !done.get(); ) { // the race is the subject
                  int now = read.applyAsInt(random.nextInt(IDS));
                  assertTrue(now >= seen, "the reader has gone back");
                  seen = now;
                }
              }));
    }
    for (int round = 1; round <= 150; round++) {
      cache.awaitRevision(writeRound(round)).await();
    }
    done.set(true);
    for (Future<?> each : readers) {
      each.get();
    }
  }

  /** The cache asks the key of an index for its hash code while it applies a revision. */
  @Test
  void aReadByIdIsAnsweredWhileARevisionIsApplied() {
    List<Boolean> answered = new CopyOnWriteArrayList<>();
    Object key =
        new Object() {
          @Override
          public int hashCode() {
            answered.add(
                CompletableFuture.supplyAsync(() -> cache.get("nut").isEmpty(), threads)
                    .completeOnTimeout(false, 20, SECONDS)
                    .join());
            return 0;
          }

          @Override
          public boolean equals(Object other) {
            return getClass().isInstance(other);
          }
        };
    MapIndex<Object, Integer> index = cache.index(any -> key);
    cache.awaitRevision(stock.put("bolt", 1).await()).await();
    assertEquals(1, index.count(key));
    assertEquals(List.of(true), answered.stream().distinct().toList());
  }

  @Test
  void everyKindOfIdIsFound() {
    Map<String, Integer> records = new HashMap<>(Map.of("", 1, "é", 2, "Ã©", 3, "?", 4, "😀", 5));
    for (int i = 1_024; i < 1_624; i++) { // with one hash code
      records.put(Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"), i);
    }
    stock.putAll(records).await();
    cache.awaitOwnWrites().await();
    KeyRangeCache range = KeyRangeCache.follow(client, KeyRange.prefix("stock/"));
    records.forEach(
        (id, value) -> {
          assertEquals(Optional.of(value), cache.get(id));
          assertEquals(Optional.empty(), cache.get(id + "-"));
          assertEquals(value.toString(), range.get("stock/" + id).orElseThrow().valueText());
          assertEquals(range.get("stock/" + id), range.get(Bytes.of("stock/" + id)));
        });
    assertThrows(IllegalArgumentException.class, () -> cache.get("😀".substring(1)));
  }

  @Test
  void theSizeOfEachCacheIsKnownUntilItEnds() {
    List<CacheSize> sizes = new ArrayList<>();
    client.onCache(sizes::add);
    KeyRangeCache.follow(client, KeyRange.key("tokens/secret")).close();
    assertEquals(List.of("stock/", "tokens/..."), sizes.stream().map(CacheSize::name).toList());
    CacheSize size = sizes.getFirst();
    cache.awaitRevision(writeRound(0)).await();
    long bytes = size.bytes();
    cache.awaitRevision(writeRound(0)).await();
    assertEquals(IDS, size.records());
    assertEquals(bytes, size.bytes());
    var index = cache.index(any -> 0);
    assertTrue(bytes > 0 && size.bytes() > bytes && index.count(0) == IDS);
    long withOneKey = size.bytes() - bytes;
    var unique = cache.index(any -> new Object());
    long withUniqueKeys = size.bytes() - bytes - withOneKey;
    assertTrue(withUniqueKeys > 3 * withOneKey && unique.count(0) == index.count(1));
    cache.close();
    assertEquals(0, size.bytes());
    assertTrue(size.ended().toCompletableFuture().isDone());
  }
}
