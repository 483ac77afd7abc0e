package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A {@code putOp} under a condition on its record keeps what its class does not know. */
class ConditionalUpdatesTest extends OnEachServer {

  record Item(int stock) {}

  private SharedMap<Item> items;

  @BeforeEach
  void open() {
    items = client.kv().map("items/", Item.class);
  }

  private long storeNewer(String colour) {
    String json = "{\"stock\":1,\"colour\":\"" + colour + "\"}";
    return client.kv().put("items/a", json, Duration.ofDays(1)).await().revision();
  }

  private String stored() {
    return client.kv().get("items/a").await().orElseThrow().valueText();
  }

  @Test
  void itKeepsUnknownFieldsAndTheTimeToLiveAtAnyDepth() {
    List<LongFunction<Compare>> conditions =
        List.of(
            revision -> items.unchanged("a", revision),
            _ -> items.exists("a"),
            _ -> Compare.value("items/a").equalTo(stored()),
            _ -> Compare.version("items/a").greaterThan(0),
            _ -> Compare.lease(KeyRange.key("items/a")).notEqualTo(0));
    List<BiFunction<Compare, Put, Txn>> shapes =
        List.of(
            (condition, put) -> Txn.when(condition).then(put),
            (condition, put) -> Txn.of(Txn.when(condition).then(put)),
            (condition, put) -> Txn.when(condition).then(Txn.when(items.exists("b")).orElse(put)));
    for (var condition : conditions) {
      for (var shape : shapes) {
        Txn update = shape.apply(condition.apply(storeNewer("red")), items.putOp("a", new Item(2)));
        TxnResult result = client.kv().commit(update).await();
        assertTrue(result.succeeded());
        assertEquals("{\"stock\":2,\"colour\":\"red\"}", stored());
        var after = client.kv().get("items/a").await().orElseThrow();
        assertEquals(after.modRevision(), result.revision());
        assertTrue(after.lease() != 0);
      }
    }
  }

  @Test
  void aFalseConditionRunsTheOtherBranch() {
    long old = storeNewer("red");
    client.kv().put("items/a", "unreadable").await();
    for (Txn txn :
        List.of(
            Txn.when(items.unchanged("a", old)).then(items.putOp("a", new Item(2))),
            Txn.when(items.exists("b")).then(items.putOp("b", new Item(2))))) {
      TxnResult result = client.kv().commit(txn.orElse(Get.key("items/a"))).await();
      assertFalse(result.succeeded());
      assertEquals("unreadable", result.get(0).first().orElseThrow().valueText());
    }
  }

  @Test
  void aWriteBetweenTheReadAndTheCommitIsNotUndone() throws InterruptedException {
    RequestTap tap = new RequestTap();
    try (BalsaClient slow =
        BalsaClient.builder().endpoints(server.endpoints()).interceptors(tap).build()) {
      storeNewer("red");
      var delayed = tap.delayNextTransactionResponse();
      Reply<TxnResult> reply =
          slow.kv().commit(Txn.when(items.exists("a")).then(items.putOp("a", new Item(2))));
      Runnable response = delayed.take();
      storeNewer("blue");
      response.run();
      assertTrue(reply.await().succeeded());
      assertEquals("{\"stock\":2,\"colour\":\"blue\"}", stored());
    }
  }

  @Test
  void withoutSuchAConditionItReplacesTheRecord() {
    storeNewer("red");
    client.kv().commit(Txn.when(items.absent("b")).then(items.putOp("a", new Item(2)))).await();
    assertEquals("{\"stock\":2}", stored());
  }
}
