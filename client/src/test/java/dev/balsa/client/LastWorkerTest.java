package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A worker that its fork-join pool cannot replace, with a custom executor, in virtual time. */
class LastWorkerTest {

  private static final String MEBIBYTE = "x".repeat(1 << 20);
  private static final Duration TTL = Duration.ofMinutes(10);

  private final FakeCluster cluster = new FakeCluster(1);
  private final ForkJoinPool pool =
      new ForkJoinPool(
          1,
          ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null,
          false,
          1,
          1,
          1,
          null,
          1,
          TimeUnit.MINUTES);

  @AfterEach
  void stopPool() {
    pool.shutdown();
  }

  @Test
  void aFullQueueSlowsItDown() throws Exception {
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      var puts = fillQueue(() -> client.kv().put("k", MEBIBYTE));
      long open = puts.stream().filter(put -> !put.isDone()).count();
      assertTrue(open < 40, open + " MiB are open, with room for 16 in flight and 16 queued");
      assertTrue(puts.stream().noneMatch(Reply::isCompletedExceptionally));
    }
  }

  @Test
  void itsPutsWithATtlAreAcceptedIfCallbacksRunWithoutIt() throws Exception {
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      var puts = fillQueue(() -> client.kv().put("k", MEBIBYTE, TTL));
      cluster.time.pass(1_000);
      assertEquals(puts.size(), cluster.stored.size());
    }
  }

  @Test
  void itsPlainPutsAreAcceptedAlthoughCallbacksNeedIt() throws Exception {
    try (BalsaClient client = cluster.client(cluster.urls()).executor(pool).build()) {
      var puts = fillQueue(() -> client.kv().put("k", MEBIBYTE));
      cluster.time.pass(1_000);
      assertEquals(puts.size(), cluster.stored.size());
    }
  }

  @Test
  void itIsRefusedAtOnceIfTheQueueCannotDrainWithoutIt() throws Exception {
    try (BalsaClient client = cluster.client(cluster.urls()).executor(pool).build()) {
      long began = cluster.time.now();
      var puts = fillQueue(() -> client.kv().put("k", MEBIBYTE, TTL));
      long waited = cluster.time.now() - began;
      assertTrue(waited < 200, waited + " ms");
      assertThrows(RejectedExecutionException.class, puts.get(puts.size() - 1)::await);
    }
  }

  /** Returns when the worker has ended, because only one thread may use the cluster. */
  private List<Reply<PutResult>> fillQueue(Supplier<Reply<PutResult>> put)
      throws InterruptedException {
    var puts =
        CompletableFuture.supplyAsync(() -> Stream.generate(put).limit(64).toList(), pool).join();
    pool.shutdown();
    assertTrue(pool.awaitTermination(1, TimeUnit.MINUTES));
    return puts;
  }
}
