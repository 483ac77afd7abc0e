package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A worker that its fork-join pool cannot replace, with a custom executor, in virtual time. */
class LastWorkerTest {

  @Test
  void aFullQueueSlowsItDown() {
    FakeCluster cluster = new FakeCluster(1);
    Bytes mebibyte = Bytes.of("x".repeat(1 << 20));
    List<Reply<?>> puts = new ArrayList<>();
    ForkJoinPool pool =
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
    try (BalsaClient client = cluster.client(cluster.urls()).build()) {
      Runnable loop =
          () -> {
            for (int i = 0; i < 64; i++) {
              puts.add(client.kv().put(Bytes.of("k"), mebibyte));
            }
          };
      CompletableFuture.runAsync(loop, pool).join();
      long open = puts.stream().filter(put -> !put.isDone()).count();
      assertTrue(open < 40, open + " MiB are open, with room for 16 in flight and 16 queued");
      assertTrue(puts.stream().noneMatch(Reply::isCompletedExceptionally));
    } finally {
      pool.shutdown();
    }
  }
}
