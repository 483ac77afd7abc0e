package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the client logs about writes that time out, in virtual time. */
class IgnoredFailuresTest {

  private static final long LONG_MILLIS = 120_000;
  private static final Duration TTL = Duration.ofMinutes(5);

  private final Logger logger = Logger.getLogger(Reply.class.getName());
  private final List<String> log = new ArrayList<>();
  private final FakeCluster cluster = new FakeCluster(1);
  private final BalsaClient client = cluster.client(cluster.urls()).build();

  @BeforeEach
  void freezeTheCluster() {
    logger.setFilter(entry -> !log.add(entry.getMessage()));
    cluster.members.get(0).suffer(Fault.FROZEN);
  }

  @AfterEach
  void close() {
    client.close();
    logger.setFilter(null);
  }

  private static Named<Function<Kv, Reply<?>>> write(String name, Function<Kv, Reply<?>> send) {
    return Named.of(name, send);
  }

  private static SharedMap<String> map(Kv kv) {
    return kv.map("stock/", ValueCodec.text());
  }

  static Stream<Named<Function<Kv, Reply<?>>>> writes() {
    return Stream.of(
        write("put", kv -> kv.put("stock/1", "secret")),
        write("put with a TTL", kv -> kv.put("stock/1", "secret", TTL)),
        write("putIfAbsent", kv -> kv.putIfAbsent("stock/1", "secret")),
        write("putIfAbsent with a TTL", kv -> kv.putIfAbsent("stock/1", "secret", TTL)),
        write("delete", kv -> kv.delete("stock/1")),
        write("transaction", kv -> kv.commit(Txn.of(Put.of("stock/1", "secret")))),
        write("counter", kv -> kv.counter("stock/1").incrementAndGet()),
        write("map: put", kv -> map(kv).put("1", "secret")),
        write("map: put with a TTL", kv -> map(kv).put("1", "secret", TTL)),
        write("map: putAll", kv -> map(kv).putAll(Map.of("1", "secret"))),
        write("map: compute", kv -> map(kv).compute("1", (id, old) -> "secret")),
        write("map: remove", kv -> map(kv).remove("1")));
  }

  @ParameterizedTest
  @MethodSource("writes")
  void aFailedWriteIsLoggedOnceWithItsKeysPrefixIfItsReplyIsDropped(Function<Kv, Reply<?>> write) {
    var unused = write.apply(client.kv());
    cluster.time.pass(LONG_MILLIS);
    assertEquals(1, log.size(), log::toString);
    assertTrue(log.get(0).contains("stock/...") && !log.get(0).contains("secret"), log::toString);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void aFailureThatACallbackReceivesIsNotLogged(Function<Kv, Reply<?>> write) {
    var handled = write.apply(client.kv()).exceptionally(failure -> null);
    cluster.time.pass(LONG_MILLIS);
    assertTrue(handled.isDone());
    assertEquals(List.of(), log);
  }

  static Stream<Named<Consumer<Reply<?>>>> callbacks() {
    return Stream.of(
        callback("whenComplete", reply -> reply.whenComplete((result, failure) -> {})),
        callback("async", reply -> reply.whenCompleteAsync((result, why) -> {}, Runnable::run)),
        callback("handle", reply -> reply.handle((result, failure) -> 0)),
        callback("later stage", reply -> reply.thenRun(() -> {}).whenComplete((none, why) -> {})),
        callback("allOf", reply -> CompletableFuture.allOf(reply)),
        callback("relay", reply -> CompletableFuture.completedFuture(0).thenCompose(n -> reply)));
  }

  private static Named<Consumer<Reply<?>>> callback(
      String name, Function<Reply<?>, CompletableFuture<?>> chain) {
    return Named.of(
        name,
        reply -> {
          var unused = chain.apply(reply);
        });
  }

  @ParameterizedTest
  @MethodSource("callbacks")
  void aCallbackCountsBeforeAndAfterTheFailure(Consumer<Reply<?>> callback) {
    callback.accept(client.kv().put("before", "v"));
    callback.accept(failedPut());
    cluster.time.pass(LONG_MILLIS);
    assertEquals(List.of(), log);
  }

  private Reply<?> failedPut() {
    Reply<?> put = client.kv().put("after", "v");
    cluster.time.await(put, Long.MAX_VALUE);
    return put;
  }

  @Test
  void aFailureThatTheCallerAwaitsAfterwardsIsNotLogged() {
    assertThrows(BalsaException.class, failedPut()::await);
    assertThrows(CompletionException.class, failedPut().thenRun(() -> {})::join);
    client.kv().put("k", "v").cancel(false);
    cluster.time.pass(LONG_MILLIS);
    assertEquals(List.of(), log);
  }

  @Test
  void aCallerMaySendABatchBeforeItAwaitsTheReplies() {
    Reply<?> first = failedPut();
    Reply<?> second = failedPut();
    assertThrows(CompletionException.class, CompletableFuture.allOf(first, second)::join);
    cluster.time.pass(LONG_MILLIS);
    assertEquals(List.of(), log);
  }

  @Test
  void aCallbackForSuccessAloneDoesNotHideAFailure() {
    var unused = client.kv().put("k", "v").thenApply(PutResult::revision).thenAccept(any -> {});
    cluster.time.pass(LONG_MILLIS);
    assertEquals(1, log.size(), log::toString);
  }

  @Test
  void aFailedGrantIsLoggedBecauseTheWritesThatDependOnItAreLost() {
    var unused = client.leases().grant(TTL).thenCompose(lease -> lease.put("stock/1", "v"));
    cluster.time.pass(LONG_MILLIS);
    assertEquals(1, log.size(), log::toString);
    assertTrue(log.get(0).startsWith("the grant of a lease failed"), log::toString);
  }

  @Test
  void manyFailuresShareALine() {
    for (int i = 0; i < 500; i++) {
      var unused = client.kv().put("k" + i, "v");
    }
    cluster.time.pass(LONG_MILLIS);
    assertEquals(1, log.size(), log::toString);
    assertTrue(log.get(0).contains("499 more"), log::toString);
  }

  @Test
  void closingLogsTheWritesThatItEnds() {
    var unused = client.kv().put("stock/1", "v");
    client.close();
    assertEquals(1, log.size(), log::toString);
  }

  @Test
  void readsAreNotLogged() {
    var unused = client.kv().get("k");
    cluster.time.pass(LONG_MILLIS);
    assertEquals(List.of(), log);
  }
}
