package dev.balsa.tools.days;

import java.util.concurrent.CompletableFuture;

/** What a watch or a keep-alive has delivered so far, and why it has ended. Thread-safe. */
final class StreamProgress {
  private Digest delivered = new Digest(-1, 0);
  private String failure;
  private long awaitedCount;
  private CompletableFuture<Digest> awaited = new CompletableFuture<>();

  /** Also revives a stream that had ended, because {@link RealClient#recover} has reopened it. */
  synchronized void advance(Digest now) {
    delivered = now;
    failure = null;
    settle();
  }

  synchronized void end(String reason) {
    failure = reason;
    settle();
  }

  synchronized long count() {
    return delivered.count();
  }

  /** Completes when so many have been delivered, or the stream ends. One caller waits at a time. */
  synchronized CompletableFuture<Digest> reach(long count) {
    awaitedCount = count;
    awaited = new CompletableFuture<>();
    settle();
    return awaited;
  }

  private void settle() {
    if (delivered.count() >= awaitedCount) {
      awaited.complete(delivered);
    } else if (failure != null) {
      awaited.completeExceptionally(new WorkloadFailure("ended with " + failure));
    }
  }
}
