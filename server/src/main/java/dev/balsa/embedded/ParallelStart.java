package dev.balsa.embedded;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Starts members in parallel, because a single one may have to wait for a majority.
 *
 * @param timeout how long a start may wait for other members; empty for no limit
 */
record ParallelStart(EmbeddedThreads threads, Optional<Duration> timeout) {

  /**
   * Returns when all members serve clients. When one cannot start, the others stop waiting.
   *
   * @throws UncheckedIOException with the first failure, if a member could not be started
   */
  void startAll(List<EmbeddedLifecycle> members) {
    CompletableFuture<Void> failure = new CompletableFuture<>();
    CompletableFuture<Void> cancelled = failure.exceptionally(why -> null);
    Map<String, EmbeddedThreads.Step> steps = new LinkedHashMap<>();
    CompletableFuture<Void> expired = new CompletableFuture<>();
    CountDownLatch starting = new CountDownLatch(members.size());
    for (EmbeddedLifecycle member : members) {
      steps.put(
          "start " + member.name(),
          () -> {
            try {
              member.startOnRequest(cancelled, expired);
            } finally {
              starting.countDown();
            }
          });
    }
    timeout.ifPresent(
        limit -> steps.put("time the start", () -> expireAfter(limit, starting, expired)));
    threads.runAll(steps, failure);
  }

  private static void expireAfter(
      Duration limit, CountDownLatch starting, CompletableFuture<Void> expired) {
    try {
      if (!starting.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS)) {
        expired.complete(null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // so are the starts, which report it
    }
  }
}
