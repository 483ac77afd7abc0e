package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Compare;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Obvious code on a {@link SharedMap} is either right or fails. */
class MapMistakesTest extends OnEachServer {

  private SharedMap<Integer> stock;

  @BeforeEach
  void storeAnExpiringRecord() {
    stock = Stock.of(client);
    stock.put("bolt", 1, Duration.ofDays(1)).await();
  }

  private long lease() {
    return client.kv().get("stock/bolt").await().orElseThrow().lease();
  }

  @Test
  void aMapsOwnCallsInsideAnStmFailAndNameTheCallToUse() {
    Map<String, Integer> view = stock.asMap();
    assertRefused("tx.get(", () -> stock.get("bolt").await());
    assertRefused("tx.get(", () -> stock.getEntry("bolt").await());
    assertRefused("tx.get(", () -> stock.page(null, 1).await());
    assertRefused("tx.get(", () -> assertEquals(1, view.size()));
    assertRefused("tx.get(", () -> assertTrue(view.containsKey("bolt")));
    assertRefused("tx.get(", () -> view.forEach((id, value) -> {}));
    assertRefused("tx.put(", () -> stock.put("nut", 1).await());
    assertRefused("tx.put(", () -> view.putAll(Map.of("nut", 1)));
    assertRefused("tx.put(", () -> stock.compute("bolt", Stock::plusOne).await());
    assertRefused("tx.delete(", () -> stock.remove("bolt").await());
    assertRefused("tx.delete(", view::clear);
    assertEquals(Map.of("bolt", 1), view);
  }

  private void assertRefused(String advice, Runnable call) {
    Runnable transaction =
        () ->
            Stm.with(client)
                .run(
                    tx -> {
                      call.run();
                      return null;
                    });
    String message = assertThrows(IllegalStateException.class, transaction::run).getMessage();
    assertTrue(message.contains(advice), message);
  }

  @Test
  void aGuardedSaveKeepsTheTimeToLive() {
    long lease = lease();
    assertNotEquals(0, lease);
    long revision = stock.getEntry("bolt").await().orElseThrow().revision();
    for (Compare guard : List.of(stock.unchanged("bolt", revision), stock.exists("bolt"))) {
      Txn save = Txn.when(guard).then(stock.putOp("bolt", 2));
      assertTrue(client.kv().commit(save).await().succeeded());
      assertEquals(lease, lease());
    }
    client
        .kv()
        .commit(Txn.when(stock.exists("bolt")).then(stock.putOp("bolt", 3).withLease(0)))
        .await();
    assertEquals(0, lease());
  }

  @Test
  void aGuardedSaveCreatesARecordThatMayBeAbsent() {
    Txn create =
        Txn.when(stock.exists("bolt"), stock.absent("nut"), stock.unchanged("pin", 0))
            .then(stock.putOp("nut", 2), stock.putOp("pin", 3));
    assertTrue(client.kv().commit(create).await().succeeded());
    assertEquals(Map.of("bolt", 1, "nut", 2, "pin", 3), stock.asMap());
  }

  @Test
  void anEntrysNewValueKeepsTheTimeToLiveAndRevivesNothing() {
    long lease = lease();
    Map.Entry<String, Integer> entry = stock.asMap().entrySet().iterator().next();
    entry.setValue(2);
    assertEquals(lease, lease());
    stock.remove("bolt").await();
    entry.setValue(3);
    assertEquals(Map.of(), stock.asMap());
  }

  @Test
  void replaceAllEndsForValuesWithoutEquals() {
    Map<String, byte[]> files =
        client.kv().map("files/", ValueCodec.<byte[]>ofBytes(it -> it, it -> it)).asMap();
    files.put("a", new byte[] {1});
    AtomicInteger runs = new AtomicInteger();
    files.replaceAll(
        (id, old) -> {
          assertTrue(runs.incrementAndGet() < 10, "the function runs again and again");
          return new byte[] {old[0], 2};
        });
    assertArrayEquals(new byte[] {1, 2}, files.get("a"));
  }
}
