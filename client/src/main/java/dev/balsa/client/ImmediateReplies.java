package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import java.util.concurrent.CompletableFuture;

/**
 * Limits how many replies in a row a thread gets already completed without waiting for one. A
 * callback on a completed reply runs at once, so a loop of callbacks that each send the next read
 * would otherwise overflow the stack.
 */
final class ImmediateReplies {

  private static final int MAX_IN_A_ROW = 64;
  private static final long GRACE_NANOS = 1_000_000;

  /** An array, so that the application's threads refer to no class of the client. */
  @SuppressWarnings("ThreadLocalUsage") // one for each client
  private final ThreadLocal<int[]> inARow = ThreadLocal.withInitial(() -> new int[1]);

  private final ClientContext engine;

  ImmediateReplies(ClientContext engine) {
    this.engine = engine;
  }

  /** Counts a reply; false if it has to be {@linkplain #defer deferred} instead. */
  boolean tryAdd() {
    int[] count = inARow.get();
    count[0] = count[0] == MAX_IN_A_ROW ? 0 : count[0] + 1;
    return count[0] > 0;
  }

  /**
   * Completes a reply on the callback executor. That may get to run before the caller has added its
   * callback, and then gives it a moment.
   */
  void defer(CompletableFuture<?> reply, Runnable completion) {
    engine.execute(
        reply,
        () -> {
          if (reply.getNumberOfDependents() > 0) {
            completion.run();
          } else {
            engine.pause(GRACE_NANOS, () -> engine.execute(reply, completion));
          }
        });
  }

  /** Called when the thread waits for a reply, which a loop of callbacks does not do. */
  void awaited() {
    inARow.get()[0] = 0;
  }
}
