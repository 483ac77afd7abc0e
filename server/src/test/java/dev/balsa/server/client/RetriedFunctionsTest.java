package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.Stm;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A function that may run again cannot write by any other way. */
@BalsaTest(shared = true)
class RetriedFunctionsTest {

  private static final Duration TTL = Duration.ofMinutes(10);

  /** Each runs a step inside its function, which changes nothing. */
  private static List<Consumer<Runnable>> functionsOf(BalsaClient client) {
    SharedMap<String> map = client.kv().map("records/", ValueCodec.text());
    map.put("id", "value").await();
    return List.of(
        step -> Stm.with(client).execute(_ -> step.run()),
        step -> map.compute("id", (_, old) -> after(step, old)).await(),
        step -> map.asMap().merge("id", "", (old, _) -> after(step, old)),
        step -> map.rewriteAll((_, old) -> after(step, old)).await());
  }

  private static String after(Runnable step, String value) {
    step.run();
    return value;
  }

  private static List<Executable> writesOf(BalsaClient client) {
    SharedMap<String> map = client.kv().map("other/", ValueCodec.text());
    Lease lease = client.leases().grant(TTL).await();
    HeldLock lock = client.locks().acquire("held", lease).await();
    Leadership leader = client.elections().campaign("led", lease, "me").await();
    FencedLock reentrant = client.locks().reentrant("reentrant", TTL);
    PutRequest put = PutRequest.newBuilder().setKey(Bytes.of("key").toByteString()).build();
    return List.of(
        () -> client.kv().put("key", ""),
        () -> client.kv().put("key", "", TTL),
        () -> client.kv().putIfAbsent("key", ""),
        () -> client.kv().delete("records/id"),
        () -> client.kv().commit(Txn.of(Put.of("key", ""))),
        () -> client.kv().compact(1),
        () -> client.kv().counter("counter").incrementAndGet(),
        () -> client.raw().write(KVGrpc.getPutMethod(), put),
        () -> map.put("id", ""),
        () -> map.compute("id", (_, _) -> ""),
        () -> map.rewriteAll((_, _) -> ""),
        () -> map.asMap().clear(),
        () -> Stm.with(client).execute(tx -> tx.put("key", "")),
        () -> client.leases().grant(TTL),
        () -> lease.put("key", ""),
        lease::close,
        () -> client.locks().acquire("lock", TTL),
        () -> client.locks().acquire("lock", lease),
        () -> client.locks().barrier("barrier").hold(TTL),
        reentrant::tryLock,
        lock::close,
        () -> client.elections().campaign("election", lease, "me"),
        leader::resign,
        () -> client.auth().addRole("role"),
        () -> new Discovery(client).register("service", ServiceEndpoint.at("127.0.0.1:1"), TTL),
        () -> LeaderWork.start(client, "work", "me", _ -> {}),
        () -> ScheduledJob.builder(client, "job", JobSchedule.every(TTL)).start(_ -> {}),
        () -> PartitionGroup.builder(client, "group", 1).run(_ -> {}));
  }

  @Test
  void everyWriteOfAnyClientThrowsAtOnceAndChangesNothing(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build();
        BalsaClient other = balsa.clientBuilder().namespace("other/").build()) {
      List<Consumer<Runnable>> functions = functionsOf(client);
      for (List<Executable> writes : List.of(writesOf(client), writesOf(other))) {
        long before = client.kv().get(Get.key("key")).await().revision();
        for (Consumer<Runnable> function : functions) {
          function.accept(() -> assertRefused(writes));
        }
        assertEquals(before, client.kv().get(Get.key("key")).await().revision());
      }
    }
  }

  private static void assertRefused(List<Executable> writes) {
    for (int i = 0; i < writes.size(); i++) {
      String message =
          assertThrows(IllegalStateException.class, writes.get(i), "write " + i).getMessage();
      assertTrue(message.contains("tx"), message);
    }
  }

  @Test
  void aWriteThatIsChainedToAReadFailsToo(BalsaClient client) {
    for (Consumer<Runnable> function : functionsOf(client)) {
      function.accept(
          () -> {
            var chained =
                client
                    .kv()
                    .get(Get.prefix("records/"))
                    .thenCompose(_ -> client.kv().get(Get.prefix("more/")))
                    .thenCompose(_ -> client.kv().put("fee", ""));
            assertInstanceOf(
                IllegalStateException.class,
                assertThrows(CompletionException.class, chained::join).getCause());
          });
    }
    assertEquals(Optional.empty(), client.kv().get("fee").await());
  }

  @Test
  void oneThatIsChainedAfterTheFunctionDoesNot(EmbeddedBalsa balsa) throws InterruptedException {
    RequestTap tap = new RequestTap();
    try (BalsaClient client = balsa.clientBuilder().interceptors(tap).build()) {
      var delayed = tap.delayNextReadResponse();
      Reply<?> read = Stm.with(client).run(_ -> client.kv().get(Get.prefix("records/")));
      var chained = read.thenCompose(_ -> client.kv().put("key", ""));
      delayed.take().run();
      assertTrue(chained.join().revision() > 0);
    }
  }

  @Test
  void aFunctionMayReadAndItsThreadWritesAgainAfterwards(BalsaClient client) {
    for (Consumer<Runnable> function : functionsOf(client)) {
      function.accept(() -> client.kv().commit(Txn.of(Get.key("key"))).await());
      assertTrue(client.kv().put("key", "").await().revision() > 0);
    }
  }
}
