package dev.balsa.client;

import java.util.BitSet;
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

  static final int NO_SLOT = -1;

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ClientRuntime calls;
  private final Reply<?> leaseOver;
  private final Map<Bytes, CompletableFuture<Void>> pending = new HashMap<>();
  private final boolean granted;

  /** By queue: the slots that tickets use. */
  private final Map<Bytes, BitSet> slots = new HashMap<>();

  /**
   * @param leaseOver done when the lease is over
   * @param granted whether this client has granted the lease; only then does it use slots, so that
   *     clients that share a lease never choose the same key
   */
  LeaseQueueKeys(ClientRuntime calls, Reply<?> leaseOver, boolean granted) {
    this.granted = granted;
    this.calls = calls;
    this.leaseOver = leaseOver;
  }

  /**
   * Reserves the lowest free slot of a queue, which is the suffix of a key; 0 stands for none. Keys
   * are reused, because every read of the queue passes its deleted keys until they are compacted.
   *
   * @return {@link #NO_SLOT} if the ticket needs a random suffix
   */
  synchronized int reserveSlot(Bytes queue) {
    if (!granted) {
      return NO_SLOT;
    }
    BitSet used = slots.computeIfAbsent(queue, any -> new BitSet());
    int slot = used.nextClearBit(0);
    used.set(slot);
    return slot;
  }

  synchronized void releaseSlot(Bytes queue, int slot) {
    if (slot != NO_SLOT) {
      BitSet used = slots.get(queue);
      used.clear(slot);
      if (used.isEmpty()) {
        slots.remove(queue);
      }
    }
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
   * @param first receives the result of the first removal
   */
  void remove(
      Bytes queue, CompletionStage<?> after, Supplier<Reply<?>> removal, Reply<Void> first) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> all;
    synchronized (this) {
      all = CompletableFuture.allOf(finished(queue), done);
      pending.put(queue, all);
    }
    var unusedForgotten = all.thenRun(() -> forget(queue, all));
    var unusedRemoval = after.thenRun(() -> attempt(removal, first, done));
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
                  if (!isTemporary(Reply.reason(failure)) || leaseOver.isDone()) {
                    done.complete(null);
                  } else {
                    calls.pause(RETRY_DELAY_NANOS, () -> attempt(removal, first, done));
                  }
                  first.settle(null, failure);
                });
  }

  /** Whether a request may succeed if it is repeated; false if the failure is null. */
  static boolean isTemporary(Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof OutcomeUnknownException
        || failure instanceof RetryLaterException;
  }
}
