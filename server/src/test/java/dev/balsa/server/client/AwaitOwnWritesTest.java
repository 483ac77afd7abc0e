package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.MapCache;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A cache waits for every write of its client, by whichever call. */
class AwaitOwnWritesTest extends OnEachServer {

  private volatile CompletableFuture<String> decoded = CompletableFuture.completedFuture("");

  @Test
  void noWriteIsMissedWhileTheCacheIsBehind() {
    try (BalsaClient own =
        BalsaClient.builder().endpoints(server.endpoints()).namespace("app/").build()) {
      SharedMap<String> map = own.kv().map("m/", ValueCodec.text());
      ValueCodec<String> slow = ValueCodec.ofText(text -> text, text -> decoded.join() + text);
      MapCache<String> cache = own.kv().map("m/", slow).cache().await();
      long lease = own.leases().grantUnattended(Duration.ofHours(1)).await();
      PutRequest raw = PutRequest.newBuilder().setKey(Bytes.of("app/m/raw").toByteString()).build();
      List<Runnable> writes =
          List.of(
              () -> own.kv().put(Put.of("m/a", "1").withLease(lease)).await(),
              () -> own.leases().revoke(lease).await(),
              () -> own.kv().put("m/a", "2", Duration.ofHours(1)).await(),
              () -> own.kv().putIfAbsent("m/b", "3").await(),
              () ->
                  own.kv()
                      .commit(Txn.when(map.absent("a")).orElse(Txn.of(map.putOp("c", "4"))))
                      .await(),
              () -> Stm.with(own).execute(tx -> tx.put(map, "d", "5")),
              () -> Stm.with(own).execute(tx -> tx.delete(map, "d")),
              () -> own.raw().write(KVGrpc.getPutMethod(), raw).await(),
              () -> own.kv().delete("m/a").await(),
              () -> own.kv().delete(Delete.prefix("m/b")).await(),
              () -> own.kv().delete(Delete.range(KeyRange.all())).await());
      for (Runnable write : writes) {
        decoded = new CompletableFuture<>();
        client.kv().put("app/m/brake", "").await();
        write.run();
        Reply<Void> shown = cache.awaitOwnWrites();
        assertFalse(shown.isDone());
        decoded.complete("");
        shown.await();
        assertEquals(Map.copyOf(map.asMap()), cache.snapshot());
      }
    } finally {
      decoded.complete("");
    }
  }

  @Test
  void aMapWithoutLeasesDoesNotWaitForARevocation() {
    try (MapCache<String> cache = client.kv().map("m/", ValueCodec.text()).cache().await()) {
      client.locks().acquire("lock", Duration.ofMinutes(1)).await().lease().revoke().await();
      assertTrue(cache.awaitOwnWrites().isDone());
    }
  }

  @Test
  void aDeletionThatHasOnlyHitOtherKeysEndsTheWaitToo() {
    try (MapCache<String> cache = client.kv().map("a/m/", ValueCodec.text()).cache().await()) {
      client.kv().put("a/other", "").await();
      client.kv().delete(Delete.prefix("a/")).await();
      cache.awaitOwnWrites().await();
      assertEquals(Map.of(), cache.snapshot());
    }
  }
}
