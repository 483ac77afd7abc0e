package dev.balsa.embedded;

import java.util.concurrent.CompletableFuture;

/**
 * Gives stop requests precedence over starts, because a start may wait for a majority for ever.
 * Thread-safe.
 */
final class StartStopLock {

  private int stops;
  private CompletableFuture<Void> cancelled = new CompletableFuture<>();

  /** Begins a start; the returned future completes when the start has to be cancelled. */
  synchronized CompletableFuture<Void> startBegins() {
    cancelled = new CompletableFuture<>();
    if (stops > 0) {
      cancelled.complete(null);
    }
    return cancelled;
  }

  /** Begins a stop: starts are cancelled until {@link #stopEnds}. */
  synchronized void stopBegins() {
    stops++;
    cancelled.complete(null);
  }

  synchronized void stopEnds() {
    stops--;
  }
}
