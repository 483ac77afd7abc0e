package dev.balsa.tools.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The longest of some waits, and how many of them were in vain. Thread-safe. */
final class LongestWait {
  private final List<CompletableFuture<?>> followed = new ArrayList<>();
  private long longestNanos;
  private int failures;

  /** Sends a request, and adds its wait when it ends. */
  void time(Supplier<CompletableFuture<?>> request) {
    long start = System.nanoTime();
    var ended =
        request
            .get()
            .handle(
                (result, failure) -> {
                  add(System.nanoTime() - start, failure != null);
                  return null;
                });
    synchronized (this) {
      followed.add(ended);
    }
  }

  synchronized void add(long nanos, boolean failed) {
    longestNanos = Math.max(longestNanos, nanos);
    failures += failed ? 1 : 0;
  }

  /** Completes when all requests so far have ended. */
  synchronized CompletableFuture<Void> ended() {
    return CompletableFuture.allOf(followed.toArray(CompletableFuture<?>[]::new));
  }

  synchronized String seconds() {
    return String.format(Locale.ROOT, "%.2f", longestNanos / 1e9);
  }

  synchronized String failures() {
    return Integer.toString(failures);
  }
}
