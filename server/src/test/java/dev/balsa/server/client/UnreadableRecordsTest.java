package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Watcher;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** No read leaves out a record that it cannot read, unless its caller has asked for that. */
@BalsaTest
@Timeout(60)
class UnreadableRecordsTest {

  private BalsaClient client;
  private SharedMap<Integer> stock;

  @BeforeEach
  void storeOneRecord(BalsaClient injected) {
    client = injected;
    stock = Stock.of(client);
    stock.put("bolt", 1).await();
  }

  private long spoil() {
    return client.kv().put("stock/bad", "many").await().revision();
  }

  private static void assertNamesTheRecord(Executable read) {
    String message = assertThrows(InvalidRequestException.class, read).getMessage();
    assertTrue(message.contains("stock/bad"), message);
  }

  @Test
  void aSnapshotAndAnIndexFailUntilTheRecordIsRepaired() {
    try (MapCache<Integer> cache = stock.cache().await()) {
      MapIndex<Integer, Integer> early = cache.index(count -> count);
      cache.awaitRevision(spoil()).await();
      assertNamesTheRecord(cache::snapshot);
      assertNamesTheRecord(() -> early.get(1));
      assertNamesTheRecord(() -> early.count(7));
      assertNamesTheRecord(() -> cache.index(count -> count).page(1, null, 1));

      cache.awaitRevision(stock.put("bad", 1).await()).await();
      assertEquals(Map.of("bad", 1, "bolt", 1), cache.snapshot());
      assertEquals(2, early.count(1));
    }
  }

  @Test
  void aFeedEndsUnlessItsListenerHandlesThem() {
    long before = spoil() - 1;
    stock.put("nut", 2).await();
    FeedLog<Integer> log = new FeedLog<>();
    assertNamesTheRecord(stock.feed(before, log).ended()::await);
    log.await("InvalidRequestException");

    FeedLog<Integer> ids = new FeedLog<>(MapFeed.Change::id);
    stock.feed(before, ids);
    ids.await("[bad]", "[nut]");
  }

  @Test
  void aViewThatSkipsThemTreatsThemAsAbsent() {
    try (MapCache<Integer> cache = stock.cache().await().skippingUnreadable()) {
      MapIndex<Integer, Integer> index = cache.index(count -> count);
      FeedLog<Integer> log = new FeedLog<>();
      var unused = cache.feed(stock.put("bad", 1).await(), log);
      spoil();
      log.await("[bad:1>null]");
      assertEquals(Map.of("bolt", 1), cache.snapshot());
      assertEquals(Optional.empty(), cache.get("bad"));
      assertEquals(List.of(1), index.get(1));
    }
  }

  @Test
  void aListenerThatDoesNotHandleThemStillGetsLaterChanges() {
    List<String> heard = new CopyOnWriteArrayList<>();
    try (Watcher watcher = stock.listen((id, value) -> heard.add(id))) {
      watcher.started().await();
      spoil();
      stock.put("nut", 1).await();
      Eventually.until("news", () -> !heard.isEmpty() || watcher.ended().isDone());
      assertEquals(List.of("nut"), heard);
    }
  }
}
