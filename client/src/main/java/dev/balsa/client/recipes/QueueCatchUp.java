package dev.balsa.client.recipes;

import dev.balsa.client.Get;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.ScheduleOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Lets a test that advances the clock wait until a queue has nothing due and nothing running. It
 * asks the store again and again, because any worker may have the last task.
 *
 * @param isClosing whether this worker takes no more tasks
 */
record QueueCatchUp(TaskStore store, Wakeup wakeup, BooleanSupplier isClosing)
    implements ScheduleOffset.Follower {

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** No test waits longer. */
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int PAGE_KEYS = 1_000;

  @Override
  public CompletableFuture<?> settle() {
    return catchUp();
  }

  @Override
  public CompletableFuture<?> catchUp() {
    wakeup.wake();
    CompletableFuture<Void> done = new CompletableFuture<>();
    check(done, ClientEnvironment.of(store.client()).nanoTime() + MAX_NANOS);
    return done;
  }

  private void check(CompletableFuture<Void> done, long endNanos) {
    ClientEnvironment environment = ClientEnvironment.of(store.client());
    TaskKeys keys = store.keys();
    Txn work =
        Txn.of(
            Get.prefix(keys.running("")).countOnly(),
            Get.prefix(keys.ready()).limit(PAGE_KEYS),
            Get.range(keys.laterUpTo(store.nowMillis())).limit(PAGE_KEYS));
    Recovery.whenDone(
        store.client().kv().commit(work),
        (found, failure) -> {
          if (isClosing.getAsBoolean()
              || environment.nanoTime() - endNanos > 0
              || (failure == null && isIdle(found))) {
            done.complete(null);
          } else {
            environment.runLater(PAUSE_NANOS, () -> check(done, endNanos));
          }
        },
        done::completeExceptionally);
  }

  private static boolean isIdle(TxnResult found) {
    return found.get(0).count() == 0
        && Stream.of(found.get(1), found.get(2))
            .flatMap(page -> page.kvs().stream())
            .noneMatch(each -> TaskState.parse(each).unreadableBy().isEmpty());
  }
}
