package dev.balsa.server.client;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.SharedCounter;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.Watch;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The writes of a map that wait share a transaction, and none suffers from another. */
@Timeout(120)
class SharedWritesTest extends OnEachServer {

  private TransactionGate gate;
  private BalsaClient gated;
  private SharedMap<String> map;

  @BeforeEach
  void connectGated() {
    gate = new TransactionGate();
    gated = builder().build();
    map = gated.kv().map("m/", ValueCodec.text());
  }

  private BalsaClient.Builder builder() {
    return BalsaClient.builder()
        .endpoints(server.endpoints())
        .requestTimeout(MAX_REQUEST)
        .interceptors(gate);
  }

  @AfterEach
  void disconnectGated() {
    gate.open();
    gated.close();
  }

  /** Puts a record, and makes its later writes wait until the gate opens. */
  private void hold(String id, String value) {
    CompletableFuture<Void> reached = gate.close();
    var unused = map.put(id, value);
    reached.join();
  }

  /** Makes up to 99 writes of all keys wait until the gate opens. */
  private void holdAll() {
    hold("first", "");
    var unused =
        map.putAll(IntStream.range(0, 200).boxed().collect(toMap(i -> "filler" + i, i -> "")));
  }

  private Reply<String> append(String text) {
    return map.compute("k", (id, old) -> old + text);
  }

  @Test
  void waitingUpdatesOfAKeyAreAppliedInTurnAndCauseOneEvent() {
    List<String> events = new CopyOnWriteArrayList<>();
    client
        .watches()
        .listen(Watch.key("m/k"), it -> it.events().forEach(e -> events.add(e.kv().valueText())))
        .started()
        .await();
    hold("k", "");
    List<Reply<String>> replies = List.of(append("a"), append("b"), append("c"));
    gate.open();

    assertEquals(List.of("a", "ab", "abc"), replies.stream().map(Reply::await).toList());
    Eventually.equal(List.of("", "abc"), () -> List.copyOf(events));
  }

  @Test
  void anUpdateThatThrowsIsCancelledOrGrowsTooLargeTouchesNoOther() {
    RuntimeException thrown = new IllegalStateException("thrown by the test");
    hold("k", "");
    Reply<String> first = append("a");
    Reply<String> throwing = map.compute("k", (id, old) -> fail(thrown));
    Reply<String> error = map.compute("k", (id, old) -> fail(new AssertionError()));
    assertTrue(append("cancelled").cancel(true));
    Reply<String> second = append("b");
    Reply<String> large = append("x".repeat(1_600_000));
    Reply<String> third = append("c");
    Reply<String> huge = append("x".repeat(5_000_000));
    Reply<String> last = append("d");
    gate.open();

    assertEquals("a", first.await());
    assertSame(thrown, assertThrows(RuntimeException.class, throwing::await));
    assertInstanceOf(
        AssertionError.class, assertThrows(RuntimeException.class, error::await).getCause());
    assertEquals("ab", second.await());
    assertThrows(InvalidRequestException.class, large::await);
    assertEquals("abc", third.await());
    assertThrows(BalsaException.class, huge::await);
    assertEquals("abcd", last.await());
    assertEquals(Optional.of("abcd"), map.get("k").await());
  }

  private static <T extends Throwable> String fail(T thrown) throws T {
    throw thrown;
  }

  @Test
  void aFunctionThatChangesItsArgumentAndThrowsLeavesNoTrace() {
    SharedMap<StringBuilder> mutable =
        gated.kv().map("m/", ValueCodec.ofText(StringBuilder::toString, StringBuilder::new));
    hold("k", "");
    Reply<?> throwing = mutable.compute("k", (id, old) -> old.append("lost").deleteCharAt(9));
    Reply<StringBuilder> next = mutable.compute("k", (id, old) -> old.append("kept"));
    gate.open();

    assertThrows(IndexOutOfBoundsException.class, throwing::await);
    assertEquals("kept", next.await().toString());
  }

  @Test
  void aRecordThatOneWriteRemovesAndCreatesAgainLosesItsTimeToLive() {
    map.put("k", "same", Duration.ofDays(1)).await();
    CompletableFuture<Void> reached = gate.close();
    var unused = map.putIfAbsent("k", "other");
    reached.join();
    Reply<String> removed = map.compute("k", (id, old) -> null);
    Reply<String> created = map.compute("k", (id, old) -> "same");
    gate.open();

    assertNull(removed.await());
    assertEquals("same", created.await());
    assertEquals(0, client.kv().get("m/k").await().orElseThrow().lease());
  }

  @Test
  void aRemovalThatFollowsACreationHasARevisionForWhichACacheCanWait() {
    long before = map.put("other", "").await();
    CompletableFuture<Void> reached = gate.close();
    var unused = map.remove("k");
    reached.join();
    Reply<String> created = map.compute("k", (id, old) -> "new");
    Reply<String> removed = map.compute("k", (id, old) -> null);
    gate.open();

    assertEquals("new", created.await());
    assertNull(removed.await());
    assertEquals(before + 3, map.put("other", "").await());
  }

  @Test
  void noOutcomeStemsFromAValueThatHasChangedMeanwhile() {
    assertEquals("new", computeOnStale((id, old) -> old));
    assertEquals("new!", computeOnStale((id, old) -> old + "!"));
    assertEquals(
        "ok", computeOnStale((id, old) -> old.equals("old") ? fail(new AssertionError()) : "ok"));
    assertEquals(
        "ok", computeOnStale((id, old) -> old.equals("old") ? "x".repeat(1_600_000) : "ok"));
  }

  /** Another client changes the value while the function runs for the first time. */
  private String computeOnStale(BiFunction<String, String, String> function) {
    map.put("k", "old").await();
    AtomicBoolean changed = new AtomicBoolean();
    return map.compute(
            "k",
            (id, old) -> {
              if (!changed.getAndSet(true)) {
                Elsewhere.run(() -> client.kv().put("m/k", "new").await());
              }
              return function.apply(id, old);
            })
        .await();
  }

  @Test
  void anUpdateThatAlwaysLosesEndsWithoutAnEffect() {
    try (BalsaClient hasty = builder().requestTimeout(Duration.ofSeconds(2)).build()) {
      Reply<Integer> losing =
          Stock.of(hasty)
              .compute(
                  "bolt",
                  (id, old) -> {
                    Elsewhere.run(() -> client.kv().put("stock/bolt", "0").await());
                    return 1;
                  });
      String message = assertThrows(RetryLaterException.class, losing::await).getMessage();
      assertTrue(message.contains("stock/bolt"), message);
    }
    assertEquals(Optional.of(0), Stock.of(client).get("bolt").await());
  }

  @Test
  void aFunctionRunsOnItsCallersThreadOrOneForCallbacksWhateverTheExecutor() {
    Executor rejecting =
        task -> {
          throw new RejectedExecutionException("thrown by the test");
        };
    Set<String> threads = ConcurrentHashMap.newKeySet();
    for (var each :
        List.of(builder(), builder().executor(Runnable::run), builder().executor(rejecting))) {
      try (BalsaClient own = each.build()) {
        SharedMap<String> texts = own.kv().map("m/", ValueCodec.text());
        List<Reply<String>> replies = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
          replies.add(texts.compute("k" + i % 7, (id, old) -> noted(threads, old + "x")));
        }
        replies.forEach(Reply::await);
      }
    }
    threads.remove(Thread.currentThread().getName());
    assertTrue(threads.stream().allMatch(it -> it.matches("balsa-client-\\d+")), "" + threads);
  }

  @Test
  void closingEndsTheWritesBehindAFunctionThatBlocks() {
    CompletableFuture<Void> running = new CompletableFuture<>();
    CompletableFuture<String> result = new CompletableFuture<>();
    hold("k", "");
    Reply<String> blocked =
        map.compute("k", (id, old) -> running.complete(null) ? result.join() : "");
    Reply<Long> behind = map.put("k", "");
    gate.open();
    running.join();
    gated.close();
    try {
      assertThrows(ClientClosedException.class, () -> blocked.await(TIMEOUT));
      assertThrows(ClientClosedException.class, () -> behind.await(TIMEOUT));
      assertThrows(ClientClosedException.class, () -> map.put("k", "").await(TIMEOUT));
    } finally {
      result.complete("");
    }
  }

  @Test
  void theWritesBehindAFunctionThatBlocksHoldUpNoOtherRequest() {
    CompletableFuture<String> result = new CompletableFuture<>();
    hold("k", "");
    var unused = map.compute("k", (id, old) -> result.join());
    List<Reply<String>> behind = IntStream.range(0, 5_000).mapToObj(i -> append("")).toList();
    gate.open();
    try {
      gated.kv().put("other", "plain").await(TIMEOUT);
      map.put("other", "record").await(TIMEOUT);
      assertFalse(behind.getFirst().isDone());
    } finally {
      result.complete("computed");
    }
    assertEquals("computed", behind.getLast().await());
  }

  /** Replaces the gated client by one whose clock is ahead by the result. */
  private AtomicLong reconnectWithClock() {
    BalsaClient.Builder builder = builder();
    AtomicLong aheadNanos = new AtomicLong();
    new SystemEnvironment() {
      @Override
      public long nanoTime() {
        return super.nanoTime() + aheadNanos.get();
      }
    }.applyTo(builder);
    gated.close();
    gated = builder.build();
    map = gated.kv().map("m/", ValueCodec.text());
    return aheadNanos;
  }

  @Test
  void functionsThatTogetherOutlastTheTimeoutAreSpreadOverRounds() {
    AtomicLong functionNanos = reconnectWithClock();
    BiFunction<String, String, String> slow =
        (id, old) -> {
          functionNanos.addAndGet(MAX_REQUEST.toNanos() / 100);
          return old + "x";
        };
    hold("k", "");
    var replies = IntStream.range(0, 150).mapToObj(i -> map.compute("k", slow)).toList();
    gate.open();

    replies.forEach(Reply::await);
    assertEquals(Optional.of("x".repeat(150)), map.get("k").await());
  }

  @Test
  void aRoundWhoseFunctionsOutlastTheGapsOfARivalShrinksUntilItWins() {
    AtomicLong functionNanos = reconnectWithClock();
    AtomicInteger runs = new AtomicInteger();
    BiFunction<String, String, String> slow =
        (id, old) -> {
          functionNanos.addAndGet(20_000_000);
          if (runs.incrementAndGet() % 20 == 0) {
            Elsewhere.run(() -> client.kv().put(Put.of("m/k", "").keepingValue()).await());
          }
          return old + "x";
        };
    hold("k", "");
    List<Reply<String>> replies =
        IntStream.range(0, 40).mapToObj(i -> map.compute("k", slow)).toList();
    gate.open();

    replies.forEach(Reply::await);
    assertEquals(Optional.of("x".repeat(40)), map.get("k").await());
  }

  private static String noted(Set<String> threads, String result) {
    threads.add(Thread.currentThread().getName());
    return result;
  }

  @Test
  void waitingPutsShareARevisionAndPlainPutsDoNot() {
    holdAll();
    List<Reply<Long>> shared = IntStream.range(0, 50).mapToObj(i -> map.put("" + i, "")).toList();
    var plain = IntStream.range(0, 50).mapToObj(i -> gated.kv().put("" + i, "")).toList();
    assertEquals(50, plain.stream().map(each -> each.await().revision()).distinct().count());
    gate.open();

    assertEquals(1, shared.stream().map(Reply::await).distinct().count());
  }

  @Test
  void aRefusedPutFailsAloneAndACancelledOneIsNotSent() {
    holdAll();
    Reply<Long> before = map.put("before", "");
    Reply<Long> emptyKey = gated.kv().map("", ValueCodec.text()).put("", "");
    Reply<Long> endless = map.put("endless", "", Duration.ofDays(1_000_000));
    assertTrue(map.put("cancelled", "").cancel(true));
    Reply<Boolean> created = map.putIfAbsent("created", "");
    Reply<Boolean> existing = map.putIfAbsent("first", "again");
    Reply<String> updated = append("a");
    Reply<Long> large = map.put("large", "x".repeat(1_600_000));
    Reply<Long> after = map.put("after", "");
    gate.open();

    List.of(emptyKey, endless, large)
        .forEach(each -> assertThrows(InvalidRequestException.class, each::await));
    assertTrue(before.await() > 0 && after.await() > 0 && created.await());
    assertFalse(existing.await());
    assertEquals("nulla", updated.await());
    assertEquals(Optional.empty(), map.get("cancelled").await());
  }

  @Test
  void putAllSaysWhenOnlySomeRecordsHaveFailed() {
    String large = "x".repeat(1_600_000);
    Reply<Void> some = map.putAll(Map.of("a", "1", "b", large, "c", "3"));
    String message = assertThrows(OutcomeUnknownException.class, some::await).getMessage();
    assertTrue(message.contains("1 of 3") && message.contains("m/b"), message);
    assertEquals(Map.of("a", "1", "c", "3"), map.asMap());

    assertThrows(InvalidRequestException.class, map.putAll(Map.of("b", large))::await);
    assertNull(map.putAll(Map.of()).await());
  }

  @Test
  void theAdditionsToACounterCountTowardsTheSameLimit() {
    gated.close();
    gated = builder().refuseWhenBusy().build();
    SharedCounter counter = gated.kv().counter("hits");
    var unused = gate.close();
    var queued = IntStream.range(0, 8_192).mapToObj(i -> counter.incrementAndGet()).toList();
    Reply<Long> refused = counter.incrementAndGet();
    gate.open();

    assertThrows(RetryLaterException.class, refused::await);
    assertEquals(8_192, queued.get(8_191).await());
  }

  @Test
  void aLargePutAllWhoseFirstRecordsAreRefusedStoresNoLaterOnes() {
    AtomicBoolean timeIsUp = new AtomicBoolean();
    BalsaClient.Builder builder = builder();
    new SystemEnvironment() {
      @Override
      public void await(CompletableFuture<?> room, long nanos) {
        if (!timeIsUp.getAndSet(false)) {
          gate.open();
          super.await(room, nanos);
        }
      }
    }.applyTo(builder);
    gated.close();
    gated = builder.build();
    map = gated.kv().map("m/", ValueCodec.text());
    SharedCounter counter = gated.kv().counter("hits");
    var unused = gate.close();
    var queued = IntStream.range(0, 8_192).mapToObj(i -> counter.incrementAndGet()).toList();

    timeIsUp.set(true);
    Reply<Void> all = map.putAll(LargeMapsTest.records("", 1_001, ""));
    gate.open();

    assertThrows(RetryLaterException.class, all::await);
    assertEquals(8_192, queued.get(8_191).await());
    assertEquals(0, map.asMap().size());
  }

  @Test
  @Tag("extended")
  void aCallerThatIsFarAheadWaitsOrIsRefusedAndClosingEndsAllWrites() throws InterruptedException {
    gated.close();
    gated = builder().refuseWhenBusy().executor(Runnable::run).build();
    map = gated.kv().map("m/", ValueCodec.text());
    hold("k", "");
    List<Reply<Long>> queued = IntStream.range(1, 8_192).mapToObj(i -> map.put("k", "")).toList();
    assertThrows(RetryLaterException.class, map.put("other", "")::await);
    gated.close();
    queued.forEach(each -> assertThrows(ClientClosedException.class, each::await));
    gate.open();

    gated = builder().build();
    map = gated.kv().map("m/", ValueCodec.text());
    hold("k", "");
    Thread ahead = new Thread(() -> IntStream.range(0, 9_000).forEach(i -> append("").isDone()));
    ahead.start();
    Eventually.equal(Thread.State.TIMED_WAITING, ahead::getState);
    gate.open();
    ahead.join();
    assertEquals("!", append("!").await());
  }
}
