package dev.balsa.client;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Tracks a lease's keys in the queues for locks and elections, and removes them.
 *
 * <p>A removal that fails is repeated until it succeeds or the lease is over, because a key that
 * stays blocks the queue for as long as the lease is renewed. A new attempt waits for pending
 * removals from its queue, so that it does not find itself behind its own predecessor. Thread-safe.
 */
final class LeaseQueueKeys {

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ClientRuntime calls;
  private final Reply<?> leaseOver;
  private final Map<Bytes, CompletableFuture<Void>> pending = new HashMap<>();
  private final boolean granted;

  /** By queue: the ticket that uses the key without a suffix. */
  private final Map<Bytes, Object> plainKeys = new HashMap<>();

  /**
   * @param leaseOver done when the lease is over
   * @param granted whether this client has granted the lease; only then does it use keys without a
   *     suffix, so that clients that share a lease never choose the same key
   */
  LeaseQueueKeys(ClientRuntime calls, Reply<?> leaseOver, boolean granted) {
    this.granted = granted;
    this.calls = calls;
    this.leaseOver = leaseOver;
  }

  /** Reserves a queue's key without a suffix until it is removed; false if it is not available. */
  synchronized boolean reservePlainKey(Bytes queue, Object ticket) {
    return granted && plainKeys.putIfAbsent(queue, ticket) == null;
  }

  private synchronized void release(Bytes queue, Object ticket) {
    plainKeys.remove(queue, ticket);
  }

  /** Completes, always normally, when no earlier removal from this queue is pending. */
  synchronized CompletableFuture<Void> finished(Bytes queue) {
    return pending.getOrDefault(queue, CompletableFuture.completedFuture(null));
  }

  /**
   * Removes a ticket's key from a queue.
   *
   * @param after what the first removal has to wait for
   * @param removal sends a request that removes the key, and does no harm if it is repeated
   * @return the result of the first removal
   */
  Reply<Void> remove(
      Bytes queue, Object ticket, CompletionStage<?> after, Supplier<Reply<?>> removal) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> all;
    synchronized (this) {
      all = CompletableFuture.allOf(finished(queue), done.thenRun(() -> release(queue, ticket)));
      pending.put(queue, all);
    }
    var unusedForgotten = all.thenRun(() -> forget(queue, all));
    Reply<Void> first = new Reply<>();
    var unusedRemoval = after.thenRun(() -> attempt(removal, first, done));
    return first;
  }

  private synchronized void forget(Bytes queue, CompletableFuture<Void> removed) {
    pending.remove(queue, removed);
  }

  private void attempt(
      Supplier<Reply<?>> removal, Reply<Void> first, CompletableFuture<Void> done) {
    var unused =
        removal
            .get()
            .whenComplete(
                (removed, failure) -> {
                  if (failure == null) {
                    first.complete(null);
                  } else {
                    first.completeExceptionally(failure);
                  }
                  if (failure == null || !isTemporary(failure) || leaseOver.isDone()) {
                    done.complete(null);
                  } else {
                    calls.pause(RETRY_DELAY_NANOS, () -> attempt(removal, first, done));
                  }
                });
  }

  private static boolean isTemporary(Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof OutcomeUnknownException
        || failure instanceof RetryLaterException;
  }
}
