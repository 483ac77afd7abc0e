package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.client.recipes.Stm;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A client's transactions that compete take turns. The client's clock moves, and its waits time
 * out, only on request.
 */
@BalsaTest(shared = true)
class StmTurnsTest {

  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final RequestTap tap = new RequestTap();
  private final Map<Thread, CompletableFuture<Void>> timeouts = new ConcurrentHashMap<>();
  private final Map<Thread, Long> limits = new ConcurrentHashMap<>();
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger runs = new AtomicInteger();
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private BalsaClient other;
  private BalsaClient client;
  private Stm stm;

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    other = balsa.clientBuilder().build();
    other.kv().delete(Delete.range(KeyRange.prefix("hot"))).await();
    BalsaClient.Builder builder = balsa.clientBuilder().interceptors(tap);
    new SystemEnvironment() {
      @Override
      public long nanoTime() {
        return nanos.get();
      }

      @Override
      public void await(CompletableFuture<?> future, long limit) {
        CompletableFuture<Void> timeout = new CompletableFuture<>();
        timeouts.put(Thread.currentThread(), timeout);
        limits.put(Thread.currentThread(), limit);
        super.await(CompletableFuture.anyOf(future, timeout), Long.MAX_VALUE);
      }
    }.applyTo(builder);
    client = builder.build();
    stm = Stm.with(client);
  }

  @AfterEach
  void close() {
    release.complete(null);
    client.close();
    other.close();
  }

  private record Call(Thread thread, CompletableFuture<Long> revision) {
    Throwable failure() {
      return assertThrows(CompletionException.class, revision::join).getCause();
    }
  }

  private Call start(Consumer<Stm.Tx> function) {
    CompletableFuture<Long> revision = new CompletableFuture<>();
    Runnable call =
        () -> {
          try {
            revision.complete(stm.execute(function.andThen(_ -> runs.incrementAndGet())));
          } catch (RuntimeException e) {
            revision.completeExceptionally(e);
          }
        };
    return new Call(Thread.ofPlatform().daemon().start(call), revision);
  }

  /** Starts a transaction, and returns when it waits for its turn. */
  private Call queue(Consumer<Stm.Tx> function) {
    Call call = start(function);
    Eventually.until("a wait for the turn", () -> limits.containsKey(call.thread));
    return call;
  }

  /** Starts a transaction that conflicts on a key, and returns when it blocks in its second run. */
  private Call holdTurn(String key, Consumer<Stm.Tx> function, Runnable afterRelease) {
    AtomicInteger own = new AtomicInteger();
    Call call =
        start(
            tx -> {
              function.accept(tx);
              if (own.incrementAndGet() == 1) {
                Elsewhere.run(() -> other.kv().put(key, "").await());
              } else {
                release.join();
                afterRelease.run();
              }
            });
    Eventually.until("the second run", () -> own.get() == 2);
    runs.set(0);
    return call;
  }

  private Call holdTurn() {
    return holdTurn("hot", append("hot", "h"), () -> {});
  }

  private void endPause(Call call) {
    Eventually.until("a pause", () -> limits.containsKey(call.thread));
    assertTrue(limits.get(call.thread) <= TIMEOUT_NANOS);
    timeouts.get(call.thread).complete(null);
  }

  private static Consumer<Stm.Tx> append(String key, String text) {
    return tx -> tx.put(key, tx.get(key).orElse("") + text);
  }

  private String stored(String key) {
    return other.kv().get(key).await().orElseThrow().valueText();
  }

  private void finish(Call... calls) {
    release.complete(null);
    List.of(calls).forEach(each -> each.revision.orTimeout(1, TimeUnit.MINUTES).join());
  }

  @Test
  void twoHundredThreadsOnOneKeyRunTheirFunctionsAtMostTwiceEach() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      calls.add(start(append("hot", "x").andThen(_ -> release.join())));
    }
    finish(calls.toArray(Call[]::new));
    assertEquals(200, stored("hot").length());
    assertTrue(runs.get() <= 400, runs + " runs");
  }

  @Test
  void theyGoInTheirOrderAndReadNothingInTheirTurns() {
    Call first = holdTurn();
    List<Call> calls = IntStream.range(0, 5).mapToObj(i -> queue(append("hot", "" + i))).toList();
    int reads = tap.holderChecks();
    finish(first, calls.getLast());
    assertEquals("h01234", stored("hot"));
    assertEquals(1 + 2 * 5, runs.get());
    assertEquals(reads, tap.holderChecks());
  }

  @Test
  void aTransactionThatLosesItsAttemptGoesBehindThoseThatWait() {
    AtomicInteger own = new AtomicInteger();
    Runnable loseOnce =
        () -> {
          if (own.incrementAndGet() == 1) {
            Elsewhere.run(() -> other.kv().put("hot", "o").await());
          }
        };
    Call loser = holdTurn("hot", append("hot", "h"), loseOnce);
    finish(loser, queue(append("hot", "2")), queue(append("hot", "3")));
    assertEquals("o23h", stored("hot"));
  }

  @Test
  void aSlowFunctionThatKeptOthersWaitingInVainLeavesTheKeyToThem() {
    AtomicInteger own = new AtomicInteger();
    Runnable loseSlowly =
        () -> {
          if (own.incrementAndGet() == 1) {
            Elsewhere.run(() -> other.kv().put("hot", "o").await());
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
          }
        };
    Call slow = holdTurn("hot", append("hot", "h"), loseSlowly);
    finish(queue(append("hot", "2")));
    stm.execute(append("hot", "3"));
    endPause(slow);
    finish(slow);
    assertEquals("o23h", stored("hot"));
  }

  @Test
  void aSumThatAnotherClientKeepsChangingLetsTheWritersGoBetweenItsAttempts() {
    AtomicInteger sums = new AtomicInteger();
    CompletableFuture<Void> written = new CompletableFuture<>();
    Call sum =
        start(
            tx -> {
              List<?> unused = IntStream.range(0, 5).mapToObj(i -> tx.get("hot" + i)).toList();
              if (sums.incrementAndGet() == 2) {
                release.join();
              }
              if (!written.isDone()) {
                Elsewhere.run(() -> other.kv().put("hot0", "" + sums).await());
              }
            });
    Eventually.equal(2, sums::get);
    finish(queue(append("hot1", "w")));
    written.complete(null);
    finish(sum);
    assertEquals("w", stored("hot1"));
  }

  @Test
  void aBlockedFunctionHoldsTheOthersUpForOneRequestTimeout() {
    Call blocked = holdTurn();
    Call second = queue(append("hot", "2"));
    Call third = queue(append("hot", "3"));
    assertEquals(TIMEOUT_NANOS, limits.get(second.thread));
    nanos.addAndGet(TIMEOUT_NANOS);
    timeouts.get(second.thread).complete(null);
    third.revision.join();
    stm.execute(append("hot", "4"));
    assertEquals("234", stored("hot"));
    release.complete(null);
    endPause(blocked);
    finish(blocked);
    assertEquals("234h", stored("hot"));
  }

  @Test
  void aQueueThatMovesKeepsItsOrderForLongerThanTheRequestTimeout() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    AtomicInteger own = new AtomicInteger();
    Call first = holdTurn();
    Call slow =
        queue(append("hot", "2").andThen(_ -> blockIf(own.incrementAndGet() == 2, resumed)));
    Call last = queue(append("hot", "3"));
    nanos.addAndGet(TIMEOUT_NANOS - 1);
    finish(first);
    Eventually.equal(2, own::get);
    nanos.addAndGet(TIMEOUT_NANOS - 1);
    timeouts.get(last.thread).complete(null);
    Eventually.equal(1L, () -> limits.get(last.thread));
    resumed.complete(null);
    finish(slow, last);
    assertEquals("h23", stored("hot"));
  }

  private static void blockIf(boolean condition, CompletableFuture<Void> until) {
    if (condition) {
      until.join();
    }
  }

  @Test
  void aWriteWithoutAReadDoesNotOvertakeTheQueue() {
    Call first = holdTurn();
    finish(first, queue(tx -> tx.put("hot", "last")));
    assertEquals("last", stored("hot"));
    assertEquals(2, runs.get());
  }

  @Test
  void transactionsOnOtherKeysNeitherWaitNorSendMore() {
    Call first = holdTurn();
    var unused = tap.drain();
    int reads = tap.holderChecks();
    stm.execute(append("hot-own", "x"));
    assertEquals(List.of("Txn"), tap.drain().stream().filter("Txn"::equals).toList());
    assertEquals(reads + 1, tap.holderChecks());
    assertEquals(Set.of(), limits.keySet());
    finish(first);
  }

  @Test
  void aTransactionThatOnlyReadsTheKeyDoesNotWait() {
    Call first = holdTurn();
    stm.execute(tx -> tx.put("hot-own", tx.get("hot").orElse("")));
    assertEquals(Set.of(), limits.keySet());
    finish(first);
  }

  @Test
  void aWriterWaitsForAReaderThatHasConflicted() {
    Call first = holdTurn("hot", tx -> tx.put("hot-copy", tx.get("hot").orElse("")), () -> {});
    Call writer = queue(append("hot", "w"));
    finish(first, writer);
    assertTrue(first.revision.join() < writer.revision.join());
  }

  @Test
  void aFunctionNeverWaitsForItsTurnWhileItHoldsALock() {
    Object lock = new Object();
    Consumer<Stm.Tx> locked =
        tx -> {
          synchronized (lock) {
            append("hot", "l").accept(tx);
          }
        };
    finish(holdTurn(), queue(locked), queue(locked));
    assertEquals("hll", stored("hot"));
  }

  @Test
  void aFunctionThatThrowsPassesItsTurnOnWithoutItsWrites() {
    Runnable fail =
        () -> {
          throw new IllegalStateException("thrown by the test");
        };
    Call first = holdTurn("hot", append("hot", "h"), fail);
    finish(queue(append("hot", "2")));
    assertInstanceOf(IllegalStateException.class, first.failure());
    assertEquals("2", stored("hot"));
  }

  @Test
  void anInterruptEndsTheWaitWithoutEffect() {
    Call first = holdTurn();
    Call reader = queue(append("hot", "r"));
    Call writer = queue(tx -> tx.put("hot", "w"));
    Call last = queue(append("hot", "l"));
    for (Call each : List.of(reader, writer)) {
      each.thread.interrupt();
      assertInstanceOf(Stm.ConflictException.class, each.failure());
    }
    finish(first, last);
    assertEquals("hl", stored("hot"));
  }

  @Test
  void afterAnUnknownOutcomeTheOthersReadWhatHappened() {
    Call first = holdTurn("hot", append("hot", "h"), tap::loseNextTransactionResponse);
    finish(queue(append("hot", "2")));
    assertInstanceOf(OutcomeUnknownException.class, first.failure());
    assertEquals("h2", stored("hot"));
  }

  @Test
  void keysInOppositeOrdersCauseNoDeadlock() {
    List<Call> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Consumer<Stm.Tx> both =
          append("hot" + i % 3, "x").andThen(append("hot" + (i + 1 + i / 3 % 2) % 3, "x"));
      calls.add(start(both.andThen(_ -> release.join())));
    }
    finish(calls.toArray(Call[]::new));
    assertEquals(120, (stored("hot0") + stored("hot1") + stored("hot2")).length());
  }

  @Test
  void aTurnSeesWhatWasWrittenBeforeItsCallButAfterTheCommitBeforeIt() throws Exception {
    Call first = holdTurn();
    var delayed = tap.delayNextTransactionResponse();
    release.complete(null);
    Runnable response = delayed.take();
    other.kv().put("hot-own", "there").await();
    Call second =
        queue(
            append("hot", "2").andThen(tx -> tx.put("hot-copy", tx.get("hot-own").orElseThrow())));
    Elsewhere.run(() -> other.kv().put("hot", "o").await());
    response.run();
    finish(first, second);
    assertEquals("o2", stored("hot"));
  }
}
