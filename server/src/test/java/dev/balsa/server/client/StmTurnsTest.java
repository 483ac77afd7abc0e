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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client's transactions that compete take turns. The client's clock moves only on request. */
@BalsaTest(shared = true)
class StmTurnsTest {

  private final RequestTap tap = new RequestTap();
  private final Set<Thread> haveWaited = ConcurrentHashMap.newKeySet();
  private final AtomicInteger looks = new AtomicInteger();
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
        haveWaited.add(Thread.currentThread());
        super.await(future, limit);
      }

      @Override
      public void runLater(long delay, Runnable task) {
        looks.incrementAndGet();
        super.runLater(delay, task);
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
    Eventually.until("a wait for the turn", () -> haveWaited.contains(call.thread));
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
                other.kv().put(key, "").await();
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

  private static Consumer<Stm.Tx> append(String key, String text) {
    return tx -> tx.put(key, tx.get(key).orElse("") + text);
  }

  private String stored(String key) {
    return other.kv().get(key).await().orElseThrow().valueText();
  }

  private void finish(Call... calls) {
    release.complete(null);
    List.of(calls).forEach(each -> each.revision.join());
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
  void theyGoInTheirOrderRunOnceAndReadNothing() {
    Call first = holdTurn();
    List<Call> calls = IntStream.range(0, 5).mapToObj(i -> queue(append("hot", "" + i))).toList();
    int reads = tap.holderChecks();
    finish(first, calls.getLast());
    assertEquals("h01234", stored("hot"));
    assertEquals(6, runs.get());
    assertEquals(reads, tap.holderChecks());
  }

  @Test
  void aFunctionThatHasReadOtherKeysBeforeItsWaitRunsOnceToo() {
    Call first = holdTurn();
    Call second = queue(append("hot-own", "").andThen(append("hot", "2")));
    finish(first, second);
    assertEquals("h2", stored("hot"));
    assertEquals(2, runs.get());
  }

  @Test
  void readsFromBeforeAndAfterAWaitAreOfOneRevision() {
    Call first = holdTurn();
    List<String> seen = new CopyOnWriteArrayList<>();
    Call second = queue(tx -> seen.add(tx.get("hot-own").orElse("-") + tx.get("hot").orElse("")));
    other.kv().put("hot-own", "new").await();
    finish(first, second);
    assertEquals(List.of("-", "newh"), seen);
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
    assertEquals(Set.of(), haveWaited);
    finish(first);
  }

  @Test
  void readersOfAKeyThatHasChangedDoNotWaitForEachOtherButAWriterWaitsForThem() {
    Consumer<Stm.Tx> reader = tx -> tx.put("hot-copy", tx.get("hot").orElse(""));
    Call first = holdTurn("hot", reader, () -> {});
    stm.execute(tx -> tx.put("hot-own", tx.get("hot").orElse("")));
    assertEquals(Set.of(), haveWaited);
    Call writer = queue(append("hot", "w"));
    finish(first, writer);
    assertTrue(first.revision.join() < writer.revision.join());
  }

  @Test
  void readersThatHaveQueuedBehindAWriterSoonRunTogether() {
    Call first = holdTurn();
    AtomicInteger arrived = new AtomicInteger();
    CompletableFuture<Void> together = new CompletableFuture<>();
    Consumer<Stm.Tx> reader =
        tx -> {
          var unused = tx.get("hot");
          if (arrived.incrementAndGet() == 8) {
            together.complete(null);
          } else if (arrived.get() > 5) {
            together.join();
          }
        };
    Call[] readers = IntStream.range(0, 8).mapToObj(_ -> queue(reader)).toArray(Call[]::new);
    finish(first);
    finish(readers);
    assertEquals(9, runs.get());
  }

  @Test
  void aFunctionThatBlocksLetsOthersPassAndThenKeepsItsTurnForLonger() {
    AtomicInteger own = new AtomicInteger();
    CompletableFuture<Void> releaseAgain = new CompletableFuture<>();
    Runnable blockAgain =
        () -> {
          if (own.incrementAndGet() == 2) {
            releaseAgain.join();
          }
        };
    Call slow = holdTurn("hot", append("hot", "h"), blockAgain);
    Call second = queue(append("hot", "2"));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    second.revision.join();
    release.complete(null);
    Eventually.until("the third run", () -> own.get() == 2);
    Call third = queue(append("hot", "3"));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    int before = looks.get();
    Eventually.until("a look at the time", () -> looks.get() > before + 1);
    releaseAgain.complete(null);
    finish(slow, third);
    assertEquals("2h3", stored("hot"));
  }

  @Test
  void functionsThatTakeALockHoldEachOtherUpOnlyOnce() {
    Object lock = new Object();
    Consumer<Stm.Tx> locked =
        tx -> {
          synchronized (lock) {
            append("hot", "l").accept(tx);
          }
        };
    Call first = holdTurn();
    Call second = queue(append("hot", "2").andThen(locked));
    Call holder = queue(locked);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    Eventually.until("both commits", () -> second.revision.isDone() && holder.revision.isDone());
    finish(first, second, holder);
    assertEquals(4, stored("hot").length());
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
  void inAnOutageTheWaitersDoNotTimeOutOneAfterTheOther() {
    Call first = holdTurn("hot", append("hot", "h"), tap::loseNextTransactionResponse);
    AtomicInteger arrived = new AtomicInteger();
    Consumer<Stm.Tx> meet =
        append("hot", "x")
            .andThen(_ -> arrived.incrementAndGet())
            .andThen(_ -> Eventually.until("both functions", () -> arrived.get() >= 2));
    finish(queue(meet), queue(meet));
    assertInstanceOf(OutcomeUnknownException.class, first.failure());
    assertEquals("hxx", stored("hot"));
  }

  @Test
  void aNestedTransactionDoesNotWaitForTheOneAroundIt() {
    AtomicInteger own = new AtomicInteger();
    Runnable nested =
        () -> {
          if (own.incrementAndGet() == 1) {
            stm.execute(append("hot", "n"));
          }
        };
    Call first = holdTurn("hot", append("hot", "h"), nested);
    finish(first, queue(append("hot", "2")));
    assertEquals("nh2", stored("hot"));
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
  void aFunctionSeesWhatWasWrittenBeforeItsCallButAfterTheCommitBeforeIt() throws Exception {
    Call first = holdTurn();
    var delayed = tap.delayNextTransactionResponse();
    release.complete(null);
    Runnable response = delayed.take();
    other.kv().put("hot-own", "there").await();
    Call second =
        queue(
            append("hot", "2").andThen(tx -> tx.put("hot-copy", tx.get("hot-own").orElseThrow())));
    response.run();
    finish(first, second);
    assertEquals("h2", stored("hot"));
  }
}
