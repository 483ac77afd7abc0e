package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Bytes;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Watcher;
import dev.balsa.programs.Eventually;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** No read leaves out a record that it cannot read, unless its caller has asked for that. */
@Timeout(60)
class UnreadableRecordsTest extends OnEachServer {

  private SharedMap<Integer> stock;

  @BeforeEach
  void storeOneRecord() {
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
  void aFeedStartsAfreshAtAChangeThatItsListenerCannotRead() {
    long before = spoil() - 1;
    stock.put("nut", 2).await();
    stock.remove("bad").await();
    FeedLog<Integer> log = new FeedLog<>();
    stock.feed(before, log);
    log.await("reset", "[nut:null>2]", "reset");

    FeedLog<Integer> failing = new FeedLog<>(it -> "" + stock.decode("bad", Bytes.of("other")));
    assertNamesTheRecord(stock.feed(before, failing).ended()::await);
    failing.await("InvalidRequestException");

    FeedLog<Integer> ids = new FeedLog<>(MapFeed.Change::id);
    stock.feed(before, ids);
    ids.await("[bad]", "[nut]", "[bad]");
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
  void aListenerCannotBeWrittenWithoutAChoiceAboutThem() throws NoSuchMethodException {
    var method =
        SharedMap.Listener.class.getMethod(
            "onUnreadable", String.class, InvalidRequestException.class);
    assertFalse(method.isDefault());

    List<String> heard = new CopyOnWriteArrayList<>();
    try (Watcher watcher =
        stock.listen((id, value) -> heard.add(id), (id, failure) -> heard.add(id + "?"))) {
      watcher.started().await();
      spoil();
      stock.put("nut", 1).await();
      Eventually.equal(List.of("bad?", "nut"), () -> List.copyOf(heard));
    }
  }

  @Test
  void aListenerThatSkipsThemGetsLaterChanges() {
    List<String> heard = new CopyOnWriteArrayList<>();
    try (Watcher watcher = stock.listenSkippingUnreadable((id, value) -> heard.add(id))) {
      watcher.started().await();
      spoil();
      stock.put("nut", 1).await();
      Eventually.until("news", () -> !heard.isEmpty() || watcher.ended().isDone());
      assertEquals(List.of("nut"), heard);
    }
  }
}
