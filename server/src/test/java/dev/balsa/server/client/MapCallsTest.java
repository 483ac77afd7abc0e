package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A map counts, reads many records, replaces by revision and expires, on Balsa and on etcd. */
@Timeout(120)
class MapCallsTest extends OnEachServer {

  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);

  private SharedMap<Integer> stock;
  private SharedMap<Integer> daily;

  @BeforeEach
  void open() {
    stock = Stock.of(client);
    daily = stock.expiringAfter(DAY);
  }

  /** Returns a record's time to live in hours, or 0 if it has none. */
  private long hours(String id) {
    long lease = client.kv().get(stock.key(id)).await().orElseThrow().lease();
    return lease == 0 ? 0 : client.leases().info(lease).await().grantedSeconds() / 3600;
  }

  @Test
  void getAllReadsMoreRecordsThanATransactionHoldsInTheGivenOrder() {
    Map<String, Integer> records = new LinkedHashMap<>();
    IntStream.range(0, 300).forEach(i -> records.put("id" + (300 - i), i));
    stock.putAll(records).await();
    client.kv().put("stocks", "another key").await();
    List<String> ids = new ArrayList<>(records.keySet());
    ids.addAll(List.of("missing", "id7"));

    assertEquals(
        List.copyOf(records.entrySet()), List.copyOf(stock.getAll(ids).await().entrySet()));
    assertEquals(Map.of(), stock.getAll(List.of()).await());
    assertEquals(300, stock.count().await());

    client.kv().put("stock/id1", "unreadable").await();
    assertThrows(InvalidRequestException.class, () -> stock.getAll(ids).await());
  }

  @Test
  void getAllSeesOneRevisionWhileOthersWrite() {
    List<String> ids = IntStream.range(0, 400).mapToObj(i -> "id" + i).toList();
    for (int i = 0; i < 20; i++) {
      Reply<Map<String, Integer>> read = stock.getAll(ids);
      client.kv().commit(Txn.of(stock.putOp("id0", i), stock.putOp("id399", i))).await();
      assertEquals(read.await().get("id0"), read.await().get("id399"));
    }
  }

  @Test
  void ofSeveralReplacementsOfARevisionOneWinsAndKeepsTheTimeToLive() {
    long revision = stock.put("bolt", 0, HOUR).await();
    List<Reply<Boolean>> replies =
        IntStream.rangeClosed(1, 5).mapToObj(i -> stock.replace("bolt", revision, i)).toList();
    assertEquals(
        List.of(true, false, false, false, false), replies.stream().map(Reply::await).toList());
    assertEquals(Map.of("bolt", 1), stock.asMap());
    assertEquals(1, hours("bolt"));
    assertFalse(stock.replace("nut", 0, 1).await());
    assertFalse(stock.replace("nut", revision, 1).await());
  }

  @Test
  void everyWriteOfAnExpiringMapSetsTheTimeToLive() {
    long revision = stock.put("replace", 0, HOUR).await();
    stock.putAll(Map.of("same", 1, "viewReplace", 1)).await();
    daily.put("put", 1).await();
    daily.putAll(Map.of("putAll", 1)).await();
    daily.putIfAbsent("putIfAbsent", 1).await();
    daily.compute("compute", Stock::plusOne).await();
    daily.compute("same", (id, old) -> old).await();
    daily.replace("replace", revision, 1).await();
    daily.asMap().put("viewPut", 1);
    daily.asMap().putIfAbsent("viewPutIfAbsent", 1);
    daily.asMap().replace("viewReplace", 2);
    client.kv().commit(Txn.of(daily.putOp("putOp", 1))).await();
    Stm.with(client)
        .run(
            tx -> {
              tx.put(daily, "stm", 1);
              tx.put(stock, "stm", 2);
              return null;
            });

    assertEquals(11, stock.count().await());
    stock.asMap().keySet().forEach(id -> assertEquals(24, hours(id), id));
  }

  @Test
  void aWriteWhoseConditionIsFalseLeavesTheTimeToLive() {
    long revision = stock.put("bolt", 1, HOUR).await();
    assertFalse(daily.putIfAbsent("bolt", 2).await());
    assertFalse(daily.replace("bolt", revision - 1, 2).await());
    assertEquals(1, daily.asMap().putIfAbsent("bolt", 2));
    assertEquals(1, hours("bolt"));
  }

  @Test
  void updatesThatShareAWriteLeaveTheTimeToLiveOfTheLast() {
    var unused = daily.compute("kept", Stock::plusOne);
    unused = daily.compute("kept", Stock::plusOne);
    assertEquals(3, stock.compute("kept", Stock::plusOne).await());
    assertEquals(24, hours("kept"));
    unused = daily.compute("kept", Stock::plusOne);
    unused = daily.compute("kept", (id, old) -> null);
    assertEquals(1, stock.compute("kept", Stock::plusOne).await());
    assertEquals(0, hours("kept"));
  }

  @Test
  void everyUpdateKeepsTheFieldsThatTheClassDoesNotKnow() {
    record Item(int stock) {}
    Gson gson = new Gson();
    SharedMap<Item> items =
        client
            .kv()
            .map("items/", ValueCodec.ofJson(gson::toJson, it -> gson.fromJson(it, Item.class)));
    long revision = client.kv().put("items/1", "{\"stock\":1,\"price\":1.10}").await().revision();
    assertTrue(items.replace("1", revision, new Item(2)).await());
    items.compute("1", (id, old) -> new Item(old.stock() + 1)).await();
    Stm.with(client)
        .run(
            tx -> {
              tx.put(items, "1", new Item(tx.get(items, "1").orElseThrow().stock() + 1));
              return null;
            });
    assertEquals(
        "{\"stock\":4,\"price\":1.10}",
        client.kv().get("items/1").await().orElseThrow().valueText());
  }

  @Test
  void touchExtendsARecordAndNeverRevivesIt() {
    stock.put("bolt", 7, HOUR).await();
    assertTrue(daily.touch("bolt").await());
    assertEquals(24, hours("bolt"));
    assertEquals(Map.of("bolt", 7), stock.asMap());

    stock.remove("bolt").await();
    assertFalse(daily.touch("bolt").await());
    assertEquals(0, stock.count().await());
    assertThrows(IllegalStateException.class, () -> stock.touch("bolt").await());
  }
}
