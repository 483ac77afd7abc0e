package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.HeldLock;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A fork-join worker that waits for the client leaves room for the tasks that end its wait. */
class PoolStarvationTest {

  private static final Duration TTL = Duration.ofHours(1);

  private static EmbeddedBalsa balsa;

  @BeforeAll
  static void start() {
    balsa = EmbeddedBalsa.builder().start();
  }

  @AfterAll
  static void stop() {
    balsa.close();
  }

  @Test
  void aFullQueueDrainsIfTheExecutorWrapsTheCallersPool() {
    ForkJoinPool pool = oneWorker(1);
    String value = "x".repeat(1 << 20);
    try (BalsaClient client =
        balsa.clientBuilder().executor(wrapped(pool)).requestTimeout(TTL).build()) {
      var last =
          CompletableFuture.completedFuture("last")
              .thenComposeAsync(
                  key -> {
                    for (int i = 0; i < 32; i++) { // these take all room, and fill the queue
                      var unused = client.kv().put("large", value, TTL);
                    }
                    return client.kv().put(key, "v", TTL);
                  },
                  pool);
      Eventually.until("the last put has ended", last::isDone);
      assertEquals("v", client.kv().get("last").await().orElseThrow().valueText());
    } finally {
      pool.shutdown();
    }
  }

  @Test
  void withoutASpareThreadItDrainsTooAndTheExcessIsRejectedWithoutEffect() {
    ForkJoinPool pool = oneWorker(0);
    String value = "x".repeat(1 << 20);
    try (BalsaClient client =
        balsa.clientBuilder().executor(wrapped(pool)).requestTimeout(TTL).build()) {
      var burst = Stream.generate(() -> client.kv().put("excess", value, TTL)).limit(32);
      var puts = CompletableFuture.supplyAsync(burst::toList, pool).join();
      Eventually.until("all puts have ended", () -> puts.stream().allMatch(Reply::isDone));
      var rejected = puts.stream().filter(Reply::isCompletedExceptionally).toList();
      rejected.forEach(put -> assertThrows(RejectedExecutionException.class, put::await));
      long written = client.kv().get("excess").await().orElseThrow().version();
      assertEquals(puts.size() - rejected.size(), written);
      assertTrue(written >= 24, written + " puts, with room for 8 in flight and 16 queued");
    } finally {
      pool.shutdown();
    }
  }

  @Test
  @Tag("extended") // leaves the common pool with all its spare threads for a while
  void moreTasksThanTheCommonPoolHasThreadsMayWaitIfItIsTheExecutor() {
    ForkJoinPool pool = ForkJoinPool.commonPool();
    try (BalsaClient client = balsa.clientBuilder().executor(pool).build()) {
      HeldLock held = balsa.client().locks().acquire("gate", TTL).await();
      Reply<HeldLock> next = client.locks().acquire("gate", TTL);
      Runnable work =
          () -> {
            next.await();
            client.kv().put("pooled", "v").await(TTL);
          };
      var tasks = Stream.generate(() -> pool.submit(work)).limit(600).toList();
      try {
        Eventually.until(
            "all workers wait",
            () -> pool.getPoolSize() > 256 && pool.getRunningThreadCount() == 0);
        held.close();
        Eventually.until("all tasks have ended", () -> tasks.stream().allMatch(Future::isDone));
      } finally {
        next.cancel(false);
      }
      assertEquals(600, client.kv().get("pooled").await().orElseThrow().version());
    }
  }

  static Stream<Named<Consumer<Reply<?>>>> waits() {
    return Stream.of(
        Named.of("join", Reply::join),
        Named.of("await", Reply::await),
        Named.of("timed await", reply -> reply.await(TTL)));
  }

  @ParameterizedTest
  @MethodSource("waits")
  void aFullPoolRejectsAWaitIfTheExecutorWrapsIt(Consumer<Reply<?>> wait) {
    ForkJoinPool pool = oneWorker(0);
    try (BalsaClient client = balsa.clientBuilder().executor(wrapped(pool)).build();
        HeldLock held = balsa.client().locks().acquire("wrapped", TTL).await()) {
      Reply<HeldLock> next = client.locks().acquire("wrapped", TTL);
      Future<?> waiter = CompletableFuture.runAsync(() -> wait.accept(next), pool);
      try {
        Eventually.until("the wait has ended", waiter::isDone);
      } finally {
        next.cancel(false);
      }
      Throwable failure = assertThrows(ExecutionException.class, waiter::get).getCause();
      assertInstanceOf(RejectedExecutionException.class, failure);
      assertTrue(held.isHeld());
    } finally {
      pool.shutdown();
    }
  }

  static Stream<Named<ThrowingConsumer<Reply<?>>>> allWaits() {
    return Stream.of(
        Named.of("join", Reply::join),
        Named.of("get", Reply::get),
        Named.of("timed get", reply -> reply.get(1, TimeUnit.HOURS)),
        Named.of("await", Reply::await),
        Named.of("timed await", reply -> reply.await(TTL)),
        Named.of("join of a stage", reply -> reply.thenApply(String::valueOf).join()));
  }

  @ParameterizedTest
  @MethodSource("allWaits")
  void aRejectedWaitForAWriteSaysThatItsOutcomeIsUnknown(ThrowingConsumer<Reply<?>> wait)
      throws Exception {
    ForkJoinPool pool = oneWorker(0);
    Queue<Runnable> held = new ConcurrentLinkedQueue<>(); // so that the reply cannot complete
    try (BalsaClient client = balsa.clientBuilder().executor(held::add).build()) {
      Reply<PutResult> put = client.kv().put("unknown", "v", TTL);
      FutureTask<Throwable> waiter =
          new FutureTask<>(() -> assertThrows(Exception.class, () -> wait.accept(put)));
      pool.execute(waiter);
      Throwable thrown = waiter.get();
      Throwable failure = thrown instanceof BalsaException ? thrown : thrown.getCause();
      assertInstanceOf(OutcomeUnknownException.class, failure, thrown::toString);
      Eventually.until(
          "the write has gone on",
          () -> {
            Stream.generate(held::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
            return put.isDone();
          });
      assertTrue(put.await().revision() > 0);
    } finally {
      pool.shutdown();
    }
  }

  @Test
  void aFullPoolAlsoRejectsAWaitForAReplyThatItsCallerMayComplete() {
    ForkJoinPool pool = oneWorker(0);
    try (BalsaClient client = balsa.clientBuilder().executor(wrapped(pool)).build()) {
      balsa.client().kv().put("no number", "text").await();
      Future<?> waiter =
          CompletableFuture.runAsync(
              () -> client.kv().counter("no number").incrementAndGet().await(), pool);
      Eventually.until("the wait has ended", waiter::isDone);
      Throwable failure = assertThrows(ExecutionException.class, waiter::get).getCause();
      assertInstanceOf(OutcomeUnknownException.class, failure);
      assertInstanceOf(RejectedExecutionException.class, failure.getCause());
    } finally {
      pool.shutdown();
    }
  }

  /** The exception would look like that of a failed {@code lock()}, after the work is done. */
  @Test
  void unlockSucceedsAlthoughThePoolRejectsTheWaitForTheRelease() throws Exception {
    AtomicBoolean full = new AtomicBoolean();
    var factory = ForkJoinPool.defaultForkJoinWorkerThreadFactory;
    ForkJoinPool pool =
        new ForkJoinPool(1, factory, null, false, 1, 1, 1, any -> !full.get(), 1, TimeUnit.MINUTES);
    ExecutorService own = Executors.newCachedThreadPool();
    Executor executor = task -> (full.get() ? pool : own).execute(task);
    try (BalsaClient client = balsa.clientBuilder().executor(executor).build()) {
      Lock lock = client.locks().reentrant("unlocked", TTL);
      Runnable work =
          () -> {
            lock.lock();
            try {
              full.set(true);
            } finally {
              lock.unlock();
            }
          };
      FutureTask<?> task = new FutureTask<>(work, null);
      pool.execute(task);
      task.get();
      full.set(false);
      assertTrue(balsa.client().locks().withLock("unlocked", TTL, HeldLock::isHeld));
    } finally {
      pool.shutdown();
      own.shutdown();
    }
  }

  @Test
  void aCallerWhoseWaitIsRejectedLeavesTheLocksQueue() throws Exception {
    ForkJoinPool pool = oneWorker(0);
    try (BalsaClient client = balsa.clientBuilder().executor(wrapped(pool)).build()) {
      Runnable byReply = () -> client.locks().acquire("left", TTL).await();
      for (Runnable wait : List.of(byReply, client.locks().reentrant("left", TTL)::lock)) {
        HeldLock held = balsa.client().locks().acquire("left", TTL).await(Duration.ofMinutes(1));
        Future<?> waiter = CompletableFuture.runAsync(wait, pool);
        Eventually.until("the wait has ended", waiter::isDone);
        assertThrows(ExecutionException.class, waiter::get);
        held.close();
      }
      balsa.client().locks().acquire("left", TTL).await(Duration.ofMinutes(1)).close();
    } finally {
      pool.shutdown();
    }
  }

  @Test
  void theLastWorkerOfAPoolMayWaitIfTheExecutorHasItsOwnThreads() throws Exception {
    ForkJoinPool pool = oneWorker(0);
    ExecutorService own = Executors.newFixedThreadPool(2);
    try {
      for (var builder : List.of(balsa.clientBuilder(), balsa.clientBuilder().executor(own))) {
        try (BalsaClient client = builder.build()) {
          Callable<Long> work =
              () -> {
                client.kv().put("own", "v").await();
                client.kv().put("own", "v", TTL).await();
                client.kv().putIfAbsent("own", "v").await();
                client.leases().grant(TTL).await().revoke().await();
                client.locks().acquire("own", TTL).await().close();
                client.locks().barrier("own").pass().await();
                return client.kv().counter("own/count").incrementAndGet().await();
              };
          FutureTask<Long> task = new FutureTask<>(work);
          pool.execute(task);
          assertTrue(task.get() > 0);
        }
      }
    } finally {
      pool.shutdown();
      own.shutdown();
    }
  }

  /** As with any future, the pool rejects the wait of its last worker. */
  @ParameterizedTest
  @MethodSource("waits")
  void workUnderALockRunsIfItsPoolHasNoSpareThread(Consumer<Reply<?>> wait) {
    ForkJoinPool pool = oneWorker(0);
    CompletableFuture<String> begun = new CompletableFuture<>();
    CompletableFuture<String> work = begun.thenApplyAsync(result -> result, pool);
    try {
      Reply<String> locked = balsa.client().locks().withLockAsync("lock", TTL, lock -> work);
      var unused =
          pool.submit(
              () -> {
                begun.complete("done");
                wait.accept(locked);
              });
      Eventually.until("the lock is released", locked::isDone);
      assertEquals("done", locked.await());
    } finally {
      work.cancel(false);
      pool.shutdown();
    }
  }

  private static ExecutorService wrapped(ForkJoinPool pool) {
    return Executors.unconfigurableExecutorService(pool);
  }

  private static ForkJoinPool oneWorker(int spares) {
    return new ForkJoinPool(
        1,
        ForkJoinPool.defaultForkJoinWorkerThreadFactory,
        null,
        false,
        1,
        1 + spares,
        1,
        null,
        1,
        TimeUnit.MINUTES);
  }
}
