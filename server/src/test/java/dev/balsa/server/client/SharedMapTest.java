package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.MapCache;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watcher;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.client.recipes.Stm;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** What a {@link SharedMap} and its cache do, on Balsa and on etcd. */
@Timeout(120)
@AlsoOnThreeMembers
class SharedMapTest extends OnEachServer {

  private static final Duration DAY = Duration.ofDays(1);

  private SharedMap<Integer> stock;

  @BeforeEach
  void open() {
    stock = Stock.of(client);
  }

  private KeyValue stored(String key) {
    return client.kv().get(key).await().orElseThrow();
  }

  private BalsaClient.Builder another() {
    return BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST);
  }

  @Test
  void aRecordIsOnePlainKeyWithTheCodecsBytes() {
    long revision = stock.put("bolt", 7).await();
    assertTrue(stock.putIfAbsent("nut", 1).await());
    assertEquals(8, stock.compute("bolt", Stock::plusOne).await());

    List<KeyValue> all = client.kv().get(Get.prefix("")).await().kvs();
    assertEquals(
        List.of(
            new KeyValue(Bytes.of("stock/bolt"), Bytes.of("8"), revision, revision + 2, 2, 0),
            new KeyValue(Bytes.of("stock/nut"), Bytes.of("1"), revision + 1, revision + 1, 1, 0)),
        all);
  }

  @Test
  void writesThatAreNotAwaitedGiveTheResultsOfAPlainMap() {
    long seed = Long.getLong("fuzz.seed", 148);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    Map<String, Integer> model = new HashMap<>();
    List<Object> expected = new ArrayList<>();
    List<Reply<?>> replies = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String id = "id" + random.nextInt(12);
      int value = 1_000 * i;
      switch (random.nextInt(8)) {
        case 0 -> {
          model.put(id, value);
          var unused = random.nextBoolean() ? stock.put(id, value) : stock.put(id, value, DAY);
        }
        case 1 -> {
          expected.add(model.putIfAbsent(id, value) == null);
          replies.add(stock.putIfAbsent(id, value));
        }
        case 2 -> {
          expected.add(model.remove(id) != null);
          replies.add(stock.remove(id));
        }
        case 3 -> {
          expected.add(model.compute(id, (same, old) -> null));
          replies.add(stock.compute(id, (same, old) -> null));
        }
        default -> {
          expected.add(model.compute(id, Stock::plusOne));
          replies.add(stock.compute(id, Stock::plusOne));
        }
      }
    }
    assertEquals(expected, replies.stream().map(each -> (Object) each.await()).toList());
    for (int i = 0; i < 12; i++) {
      assertEquals(model.get("id" + i), stock.compute("id" + i, (id, old) -> old).await());
    }
  }

  @Test
  void updatesOfSeveralClientsEachTakeEffectOnce() {
    try (BalsaClient second = another().build();
        BalsaClient third = another().build()) {
      List<SharedMap<Integer>> maps = List.of(stock, Stock.of(second), Stock.of(third));
      List<Reply<Integer>> replies = new ArrayList<>();
      for (int i = 0; i < 900; i++) {
        replies.add(maps.get(i % 3).compute("bolt", Stock::plusOne));
      }
      assertEquals(
          IntStream.rangeClosed(1, 900).boxed().toList(),
          replies.stream().map(Reply::await).sorted().toList());
    }
  }

  @Test
  void anUpdateKeepsTheTimeToLiveAndAPutRemovesIt() {
    assertTrue(stock.putIfAbsent("bolt", 1, DAY).await());
    long lease = stored("stock/bolt").lease();
    assertNotEquals(0, lease);

    stock.compute("bolt", Stock::plusOne).await();
    Stm.with(client).run(tx -> increment(tx, "bolt"));
    assertEquals(3, stock.asMap().replace("bolt", 4));
    assertEquals(lease, stored("stock/bolt").lease());

    stock.put("bolt", 5).await();
    assertEquals(0, stored("stock/bolt").lease());
  }

  private int increment(Stm.Tx tx, String id) {
    int next = tx.get(stock, id).orElse(0) + 1;
    tx.put(stock, id, next);
    return next;
  }

  @Test
  void anUpdateThatChangesNothingWritesNothing() {
    long revision = stock.put("bolt", 7).await();
    assertEquals(7, stock.compute("bolt", (id, old) -> old).await());
    assertNull(stock.compute("nut", (id, old) -> old).await());
    assertEquals(revision, client.kv().get(Get.key("any")).await().revision());
  }

  @Test
  void aValueThatTheCodecCannotReadGivesAnErrorWithItsKeyAndCanBeReplaced() {
    client.kv().put("stock/bolt", "many").await();
    client.kv().put(Bytes.of("stock/nut"), Bytes.of(new byte[] {(byte) 0xff})).await();
    SharedMap<String> text = client.kv().map("stock/", ValueCodec.text());

    assertNames("stock/bolt", () -> stock.get("bolt").await());
    assertNames("stock/bolt", () -> stock.compute("bolt", Stock::plusOne).await());
    assertNames("stock/bolt", () -> stock.page(null, 10).await());
    assertNames("stock/bolt", () -> Stm.with(client).run(tx -> increment(tx, "bolt")));
    assertNames("stock/nut", () -> text.get("nut").await());
    assertEquals(List.of("bolt", "nut"), List.copyOf(stock.asMap().keySet()));

    assertNull(stock.asMap().put("bolt", 1));
    assertTrue(stock.remove("nut").await());
    assertEquals(Map.of("bolt", 1), stock.asMap());
  }

  @Test
  void textThatUtf8CannotHoldIsRefused() {
    assertThrows(IllegalArgumentException.class, () -> stock.put("x\ud800", 1));
    assertNull(stock.asMap().get("x\ud800"));
    SharedMap<String> text = client.kv().map("text/", ValueCodec.text());
    assertThrows(IllegalArgumentException.class, () -> text.put("x", "\ud800"));
  }

  @Test
  void pollingForAKeyWithPutIfAbsentWritesToTheLogOnlyWhenItIsFree() {
    assertTrue(client.kv().putIfAbsent("owner", "first").await());
    long before = lastIndex();
    for (int i = 0; i < 50; i++) {
      assertFalse(client.kv().putIfAbsent("owner", "again").await());
    }
    assertTrue(lastIndex() - before < 25); // the leases of other tests cause a few entries
    client.kv().delete("owner").await();
    assertTrue(client.kv().putIfAbsent("owner", "again").await());
  }

  @Test
  void pollingForAKeyThatExpiresDoesNotWriteToTheLogDuringItsTimeToLive() {
    AtomicLong aheadNanos = new AtomicLong();
    BalsaClient.Builder builder =
        BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST);
    new SystemEnvironment() {
      @Override
      public long nanoTime() {
        return super.nanoTime() + aheadNanos.get();
      }
    }.applyTo(builder);
    try (BalsaClient polling = builder.build()) {
      Duration ttl = Duration.ofSeconds(190);
      assertTrue(polling.kv().putIfAbsent("owner", "first", ttl).await());
      long before = lastIndex();
      for (int i = 0; i < 50; i++) {
        aheadNanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertFalse(polling.kv().putIfAbsent("owner", "again", ttl).await());
      }
      assertTrue(lastIndex() - before < 25);
    }
  }

  private long lastIndex() {
    return client.maintenance().status(client.endpoints().get(0)).await().raftIndex();
  }

  private static void assertNames(String key, Executable call) {
    String message = assertThrows(InvalidRequestException.class, call).getMessage();
    assertTrue(message.contains(key), message);
  }

  @Test
  void pagesReturnEveryRecordOnceAndStayInsideThePrefix() {
    List<String> ids = List.of("", "a", "a\0", "a/b?c=d&e", "z", "ü", "\ud83d\ude00");
    ids.forEach(id -> stock.put(id, 1).await());
    client.kv().put("stock", "before").await();
    client.kv().put("stock0", "after").await();

    List<String> seen = new ArrayList<>();
    String cursor = "";
    while (cursor != null) {
      assertTrue(cursor.matches("[\\w-]*"), cursor);
      SharedMap.Page<Integer> page = stock.page(cursor, 2).await();
      page.entries().forEach(each -> seen.add(each.id()));
      cursor = page.next();
      client.kv().compact(client.kv().put("other", "").await().revision()).await();
    }
    assertEquals(ids, seen);
    assertEquals(List.of(), stock.page("____", 5).await().entries());
    assertThrows(IllegalArgumentException.class, () -> stock.page("not a cursor", 5));
    assertThrows(IllegalArgumentException.class, () -> stock.page(null, 0));
  }

  @Test
  @Tag("extended")
  void putAllStoresAnyNumberOfRecordsAndAViewReadsThemInPages() {
    Map<String, Integer> records = new TreeMap<>();
    IntStream.range(0, 10_000).forEach(i -> records.put("id" + i, i));
    long before = stock.put("id0", 0).await();
    stock.putAll(records).await();

    assertEquals(before + 100, client.kv().get(Get.key("any")).await().revision());
    assertEquals(records, new TreeMap<>(stock.asMap()));
    RequestTap tap = new RequestTap();
    try (BalsaClient tapped = another().interceptors(tap).build()) {
      assertEquals(10_000, Stock.of(tapped).asMap().values().stream().toList().size());
      assertEquals(4, tap.drain().size());
    }
  }

  @Test
  void aMapStaysInsideTheClientsNamespace() {
    try (BalsaClient shop = another().namespace("shop/").build()) {
      SharedMap<String> all = shop.kv().map("", ValueCodec.text());
      client.kv().put("outside", "").await();
      all.putAll(Map.of("a", "1", "b", "2")).await();
      assertEquals("1!", all.compute("a", (id, old) -> old + "!").await());
      assertEquals(
          "b", all.page(all.page(null, 1).await().next(), 5).await().entries().get(0).id());
      assertEquals(Map.of("a", "1!", "b", "2"), all.asMap());
    }
    assertEquals("1!", stored("shop/a").valueText());
  }

  @Test
  void putsAndConditionsJoinATransactionUnderALock() {
    stock.put("bolt", 1).await();
    long read = stock.getEntry("bolt").await().orElseThrow().revision();
    HeldLock lock = client.locks().acquire("locks/stock", DAY).await();
    Txn move =
        Txn.when(lock.held(), stock.unchanged("bolt", read), stock.absent("nut"))
            .then(stock.removeOp("bolt"), stock.putOp("nut", 1));
    assertTrue(client.kv().commit(move).await().succeeded());
    assertFalse(client.kv().commit(move).await().succeeded());
    assertTrue(client.kv().commit(Txn.when(stock.exists("nut"))).await().succeeded());

    Function<Stm.Tx, Integer> guarded =
        tx -> {
          tx.require(lock.held());
          return increment(tx, "nut");
        };
    Stm.Committed<Integer> committed = Stm.with(client).commit(guarded);
    assertEquals(new Stm.Committed<>(2, stored("stock/nut").modRevision()), committed);
    lock.unlock().await();
    assertThrows(Stm.ConditionFailedException.class, () -> Stm.with(client).run(guarded));
    assertEquals(Map.of("nut", 2), stock.asMap());
  }

  @Test
  void aListenerHearsOfEveryChangeWhateverHappensToAnother() {
    List<String> heard = new CopyOnWriteArrayList<>();
    SharedMap.Listener<Integer> listener =
        new SharedMap.Listener<>() {
          @Override
          public void changed(String id, Optional<Integer> value) {
            heard.add(id + "=" + value.orElse(null));
            if (id.equals("bolt")) {
              throw new IllegalStateException("thrown by the test");
            }
          }

          @Override
          public void onUnreadable(String id, InvalidRequestException failure) {
            heard.add(id + "?");
          }
        };
    try (Watcher watcher = stock.listen(listener)) {
      watcher.started().await();
      client.kv().put("stock/bad", "many").await();
      stock.putAll(new TreeMap<>(Map.of("bolt", 1, "nut", 2))).await();
      stock.remove("nut").await();
      Eventually.equal(List.of("bad?", "bolt=1", "nut=2", "nut=null"), () -> List.copyOf(heard));
    }
  }

  @Test
  void aCacheKeepsARecordForWhichItsCodecOnceLackedMemory() {
    AtomicBoolean full = new AtomicBoolean(true);
    ValueCodec<String> wrapping =
        ValueCodec.ofText(
            text -> text,
            text -> {
              if (full.getAndSet(false)) {
                throw new IllegalStateException(new OutOfMemoryError("thrown by the test"));
              }
              return text;
            });
    try (MapCache<String> cache = client.kv().map("wrapped/", wrapping).cache().await()) {
      client.kv().put("wrapped/a", "1").await();
      Eventually.equal(Map.of("a", "1"), cache::snapshot);
    }
  }

  @Test
  void aRecordForWhichTheCodecAlwaysLacksMemoryDoesNotHoldUpTheCache() {
    ValueCodec<String> greedy =
        ValueCodec.ofText(
            text -> text,
            text ->
                switch (text) {
                  case "plain" -> throw new OutOfMemoryError("thrown by the test");
                  case "wrapped" -> throw new IllegalStateException(new OutOfMemoryError(text));
                  default -> text;
                });
    SharedMap<String> map = client.kv().map("greedy/", greedy);
    try (MapCache<String> cache = map.cache().await()) {
      client.kv().put("greedy/a", "plain").await();
      client.kv().put("greedy/b", "wrapped").await();
      map.put("c", "small").await();
      cache.awaitOwnWrites().await();

      assertEquals(Optional.of("small"), cache.get("c"));
      var failure = assertThrows(InvalidRequestException.class, () -> cache.get("b"));
      assertTrue(failure.getMessage().contains("greedy/b"), failure.getMessage());
    }
  }

  @Test
  void aCacheHasLoadedWhenYouGetItAndCanWaitForYourWrites() {
    Map<String, Integer> records = new TreeMap<>();
    IntStream.range(0, 2_500).forEach(i -> records.put("id" + i, i));
    stock.putAll(records).await();
    try (MapCache<Integer> cache = stock.cache().await()) {
      assertEquals(records, cache.snapshot());
      for (int i = 1; i <= 20; i++) {
        Stock.of(client).compute("bolt", Stock::plusOne).await();
        assertFalse(stock.remove("never").await());
        cache.awaitOwnWrites().await();
        assertEquals(Optional.of(i), cache.get("bolt"));
      }
      cache.awaitRevision(Stm.with(client).commit(tx -> increment(tx, "nut")).revision()).await();
      assertEquals(Optional.of(1), cache.get("nut"));

      stock.asMap().clear();
      cache.awaitOwnWrites().await();
      assertEquals(Map.of(), cache.snapshot());
    }
  }

  @Test
  void aValueThatTheCodecCannotReadDoesNotEndACache() {
    client.kv().put("stock/early", "many").await();
    MapCache<Integer> cache = stock.cache().await();
    client.kv().put("stock/late", "few").await();
    stock.put("bolt", 1).await();
    cache.awaitOwnWrites().await();

    assertNames("stock/early", () -> cache.get("early"));
    assertNames("stock/late", () -> cache.get("late"));
    assertEquals(Map.of("bolt", 1), cache.skippingUnreadable().snapshot());
    stock.put("late", 2).await();
    cache.awaitOwnWrites().await();
    assertEquals(Optional.of(2), cache.get("late"));

    Reply<Void> waiting = cache.awaitRevision(Long.MAX_VALUE);
    cache.close();
    assertThrows(IllegalStateException.class, waiting::await);
    assertThrows(IllegalStateException.class, () -> cache.get("bolt"));
  }
}
