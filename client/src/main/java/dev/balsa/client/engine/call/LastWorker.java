package dev.balsa.client.engine.call;

import dev.balsa.client.env.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Backpressure for a worker that its fork-join pool cannot replace. Callbacks may need that thread,
 * so it must not wait for room without limit. Thread-safe.
 */
final class LastWorker {

  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private final ClientEnvironment environment;
  private final Executor callbacks;

  /** An empty callback that has had a pause in which to run. */
  private volatile CompletableFuture<Void> probe = CompletableFuture.completedFuture(null);

  LastWorker(ClientEnvironment environment, Executor callbacks) {
    this.environment = environment;
    this.callbacks = callbacks;
  }

  /**
   * Waits briefly for room. Returns false at once if that would be in vain.
   *
   * @param needsCallbacks whether only callbacks can make room
   */
  boolean pause(CompletableFuture<Void> space, boolean needsCallbacks) {
    if (!needsCallbacks) {
      environment.await(space, PAUSE_NANOS);
      return true;
    }
    if (!probe.isDone()) {
      return false;
    }
    CompletableFuture<Void> next = CompletableFuture.runAsync(() -> {}, callbacks);
    environment.await(space, PAUSE_NANOS);
    if (!space.isDone()) {
      probe = next;
    }
    return true;
  }
}
