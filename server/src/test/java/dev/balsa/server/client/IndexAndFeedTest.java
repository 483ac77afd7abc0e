package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The corners of a cache's indexes and of feeds. */
@Timeout(60)
class IndexAndFeedTest extends OnEachServer {

  private SharedMap<Integer> stock;
  private MapCache<Integer> cache;
  private FeedLog<Integer> log;

  @BeforeEach
  void open() {
    log = new FeedLog<>();
    stock = Stock.of(client);
    cache = stock.cache().await();
  }

  @AfterEach
  void close() {
    cache.close();
  }

  private long put(String id, int value) {
    long revision = stock.put(id, value).await();
    cache.awaitRevision(revision).await();
    return revision;
  }

  @Test
  void everyKindOfOrderFieldIsPagedInItsOrder() {
    List<List<Comparable<?>>> kinds =
        List.of(
            Arrays.asList(null, "", "a", "a\0", "a:", "é"),
            List.of(Long.MIN_VALUE, -1L, 0L, 9L, 10L, Long.MAX_VALUE),
            List.of(Double.NEGATIVE_INFINITY, -0.5, 0.0, 1e-9, 1e308, Double.POSITIVE_INFINITY),
            Arrays.asList(null, new BigDecimal("0.10"), new BigDecimal("0.2"), BigDecimal.TEN),
            List.of(Instant.MIN, Instant.EPOCH.minusNanos(1), Instant.EPOCH, Instant.MAX),
            List.of(LocalDate.of(999, 12, 31), LocalDate.of(2020, 1, 1)),
            List.of(
                OffsetDateTime.parse("2020-01-01T12:00+05:00"),
                OffsetDateTime.parse("2020-01-01T11:00Z")),
            List.of(Thread.State.NEW, Thread.State.BLOCKED),
            List.of(false, true));
    IntStream.range(0, 6).forEach(i -> put("id" + (9 - i), i));
    for (List<Comparable<?>> fields : kinds) {
      MapIndex<Boolean, Integer> index =
          cache.index(
              i -> i < fields.size(), MapIndex.ascending(i -> fields.get(i % fields.size())));
      List<Integer> paged = new ArrayList<>();
      for (String cursor = ""; cursor != null; ) {
        SharedMap.Page<Integer> page = index.page(true, cursor, 1);
        paged.add(page.entries().get(0).value());
        cursor = page.next();
      }
      assertEquals(IntStream.range(0, fields.size()).boxed().toList(), paged, fields.toString());
    }
  }

  @Test
  void aCursorOutlivesItsRecordAndWorksInAnotherIndex() {
    stock.putAll(Map.of("a", 3, "b", 2, "c", 1)).await();
    long revision = put("d", 2);
    var first = cache.index(i -> "all", MapIndex.descending(i -> i)).page("all", null, 2);
    assertEquals(new SharedMap.Entry<>("d", 2, revision), first.entries().get(1));
    stock.remove("d").await();
    put("e", 4);

    var index = cache.index(i -> "all", MapIndex.descending(i -> i));
    var rest = index.page("all", first.next(), 2);
    assertEquals(List.of("b", "c"), rest.entries().stream().map(SharedMap.Entry::id).toList());
    for (String madeUp : List.of("!", "YQ", "YTph")) {
      assertThrows(IllegalArgumentException.class, () -> index.page("all", madeUp, 1));
    }
    assertThrows(IllegalArgumentException.class, () -> index.page("all", null, 0));
  }

  @Test
  void aWriteIndexesOnlyItsOwnRecordAndNullIsAKey() {
    IntStream.range(0, 10).forEach(i -> put("id" + i, i));
    AtomicInteger calls = new AtomicInteger();
    MapIndex<String, Integer> index = cache.index(i -> calls.addAndGet(1) > 10 ? null : "old");
    put("id3", 30);
    assertEquals(List.of(30), index.get(null));
    assertEquals(9, index.count("old"));
    assertEquals(11, calls.get());
  }

  @Test
  void aFunctionThatFailsStopsOnlyItsIndexAndOnlyWhileItFails() {
    AtomicBoolean broken = new AtomicBoolean(true);
    var dividing = cache.skippingUnreadable().index(i -> 6 / i);
    var mended = cache.index(i -> broken.get() ? 6 / i : i);
    Function<Integer, URI> untyped = i -> URI.create("a:" + i);
    var unordered = cache.index(i -> i, MapIndex.ascending(untyped));
    put("bolt", 0);

    String message = assertThrows(IllegalStateException.class, () -> dividing.get(3)).getMessage();
    assertTrue(message.contains("stock/bolt"), message);
    message = assertThrows(IllegalStateException.class, () -> unordered.get(0)).getMessage();
    assertTrue(message.contains("java.net.URI"), message);
    broken.set(false);
    assertEquals(List.of(0), mended.get(0));
    put("nut", 1);
    assertEquals(List.of(0), mended.get(0));
    put("bolt", 2);
    assertEquals(List.of(2), dividing.get(3));
  }

  @Test
  void indexesAndFeedsEndWithTheirCache() {
    var index = cache.index(i -> i);
    MapFeed<Integer> feed = cache.feed(0, log);
    log.await("reset");
    cache.close();
    assertThrows(IllegalStateException.class, feed.ended()::await);
    log.await("reset", "IllegalStateException");
    assertThrows(IllegalStateException.class, () -> index.get(1));
    assertThrows(IllegalStateException.class, () -> cache.index(i -> i));
    assertThrows(IllegalStateException.class, () -> cache.feed(0, log));
  }

  @Test
  void aCachesListenerWaitsForTheCache() {
    CompletableFuture<String> decoded = new CompletableFuture<>();
    ValueCodec<String> slow = ValueCodec.ofText(text -> text, text -> decoded.join());
    SharedMap<String> map = client.kv().map("slow/", slow);
    FeedLog<String> ofCache = new FeedLog<>(change -> change.id());
    FeedLog<String> ofMap = new FeedLog<>(change -> change.id());
    try (MapCache<String> late = map.cache().await()) {
      late.feed(0, ofCache);
      map.feed(0, ofMap);
      ofCache.await("reset");
      ofMap.await("reset");
      map.put("a", "").await();
      map.put("b", "").await();
      ofMap.await("reset", "[a]", "[b]");
      assertEquals(List.of("reset"), ofCache.calls);
      decoded.complete("");
      ofCache.await("reset", "[a]", "[b]");
    } finally {
      decoded.complete("");
    }
  }

  @Test
  void aFeedThatResumesOnALaggingCacheIsNotResetToAnEarlierRevision() {
    CompletableFuture<String> decoded = new CompletableFuture<>();
    SharedMap<String> map =
        client.kv().map("slow/", ValueCodec.ofText(it -> it, _ -> decoded.join()));
    CompletableFuture<Long> reset = new CompletableFuture<>();
    MapFeed.Listener<String> listener =
        new MapFeed.Listener<>() {
          @Override
          public void changed(long revision, List<MapFeed.Change<String>> changes) {}

          @Override
          public void reset(long revision) {
            reset.complete(revision);
          }
        };
    try (MapCache<String> late = map.cache().await()) {
      long seen = map.put("a", "").await();
      long compacted = client.kv().put("elsewhere", "").await().revision();
      client.kv().compact(compacted).await();
      late.feed(seen, listener);
      // It starts later and takes the same steps, so it shows that the first has had its time.
      FeedLog<String> ofMap = new FeedLog<>();
      map.feed(seen, ofMap);
      ofMap.await("reset");
      decoded.complete("");
      assertEquals(compacted, reset.join());
    } finally {
      decoded.complete("");
    }
  }

  @Test
  void aBlockedListenerDelaysNeitherTheCacheNorAClose() {
    CompletableFuture<String> entered = new CompletableFuture<>();
    CompletableFuture<String> released = new CompletableFuture<>();
    FeedLog<Integer> blocked = new FeedLog<>(it -> entered.complete("") ? released.join() : "");
    MapFeed<Integer> feed = cache.feed(put("bolt", 1), blocked);
    put("bolt", 2);
    entered.join();
    put("bolt", 3);
    assertEquals(Optional.of(3), cache.get("bolt"));
    feed.close();
    feed.ended().await();
    released.complete("last");
    blocked.await("[last]");
  }

  @Test
  void aFeedWorksOnAnExecutorWithOneThreadAndEndsWithItsClient() {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      MapFeed<Integer> feed;
      try (BalsaClient own =
          BalsaClient.builder().endpoints(server.endpoints()).executor(thread).build()) {
        feed = Stock.of(own).cache().await().feed(0, log);
        log.await("reset");
        put("bolt", 1);
        log.await("reset", "[bolt:null>1]");
      }
      assertThrows(ClientClosedException.class, feed.ended()::await);
    } finally {
      thread.shutdownNow();
    }
  }

  @Test
  void aFeedResumesOrStartsAfresh() {
    SharedMap<Integer> map = Stock.of(client);
    long first = map.put("bolt", 1).await();
    long second = map.put("bolt", 2).await();
    map.remove("bolt").await();
    client.kv().compact(second).await();
    Map<Long, String> firstCalls =
        Map.of(first, "reset", second, "[bolt:2>null]", Long.MAX_VALUE, "reset", -1L, "reset");
    firstCalls.forEach(
        (after, expected) -> {
          FeedLog<Integer> heard = new FeedLog<>();
          try (MapFeed<Integer> feed = map.feed(after, heard)) {
            heard.await(expected);
            assertFalse(feed.ended().isDone());
          }
        });
  }
}
