package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MapCache;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cache catches up on request, whatever the latest revision has changed. */
@Timeout(60)
class CacheSyncTest extends OnEachServer {

  private BalsaClient reader;
  private SharedMap<Integer> stock;
  private MapCache<Integer> cache;

  @BeforeEach
  void open() {
    reader =
        BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST).build();
    stock = Stock.of(client);
    cache = Stock.of(reader).cache().await();
  }

  @AfterEach
  void close() {
    reader.close();
  }

  private long writeElsewhere() {
    return client.kv().put("elsewhere", "").await().revision();
  }

  @Test
  void aSyncShowsWhatAnotherClientHasWritten() {
    for (int i = 0; i < 6; i++) {
      stock.put("bolt", i).await();
      stock.put("gone", i).await();
      stock.remove("gone").await();
      if (i % 3 == 0) {
        writeElsewhere();
      }
      cache.sync().await();
      assertEquals(Map.of("bolt", i), cache.snapshot());
    }
    cache.close();
    assertThrows(IllegalStateException.class, cache.sync()::await);
  }

  /** A server answers no progress request on a stream with a watch that has not begun. */
  @Test
  void aWatchThatStartsLaterDoesNotHoldUpTheCache() {
    for (long ahead : List.of(1L, 1_000_000L)) {
      long revision = writeElsewhere();
      Watch later = Watch.key("other").fromRevision(revision + ahead);
      try (Watcher watcher = reader.watches().listen(later, batch -> {})) {
        watcher.started().await();
        cache.awaitRevision(revision).await(TIMEOUT);
        assertTrue(cache.awaitRevision(revision).isDone());
      }
    }
  }

  @Test
  void aWaitForARevisionOfTheFutureEndsOnlyWithIt() {
    long next = writeElsewhere() + 1;
    Reply<Void> wait = cache.awaitRevision(next);
    cache.sync().await();
    assertFalse(wait.isDone());
    stock.put("bolt", 1).await();
    wait.await();
    assertEquals(Optional.of(1), cache.get("bolt"));
  }

  @Test
  void aSyncOfARangeWaitsForItsListeners() throws Exception {
    List<String> heard = new CopyOnWriteArrayList<>();
    try (KeyRangeCache range = KeyRangeCache.follow(reader, KeyRange.prefix("stock/"))) {
      range.listen((key, before, after) -> heard.add(key.utf8()));
      stock.put("bolt", 1).await();
      writeElsewhere();
      range.sync().toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
      assertEquals(List.of("stock/bolt"), heard);
    }
  }
}
