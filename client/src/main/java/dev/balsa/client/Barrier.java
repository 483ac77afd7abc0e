package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that other clients wait at until it is lifted. Its holder keeps it closed with a lease,
 * so it opens by itself if the holder dies. Thread-safe.
 *
 * <pre>{@code
 * Barrier ready = client.locks().barrier("schema/migrated");
 * try (HeldLock closed = ready.hold(Duration.ofSeconds(10)).await()) {
 *   migrate(closed.fence());
 * }
 * ready.pass().await();                             // in other clients: waits for the migration
 * }</pre>
 */
public final class Barrier {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final QueueWatches queues;
  private final NamedLock holding;
  private final String name;

  Barrier(QueueWatches queues, NamedLock holding, String name) {
    this.queues = queues;
    this.holding = holding;
    this.name = name;
  }

  /**
   * Closes the barrier until the returned {@link HeldLock} is closed. Several clients may hold it;
   * it opens when the last one releases it.
   *
   * @param ttl how long the barrier stays closed after its holder died
   */
  public Reply<HeldLock> hold(Duration ttl) {
    return holding.acquire(ttl);
  }

  /** Waits until the barrier is open. */
  public Reply<@Nullable Void> pass() {
    Reply<Void> open = new Reply<>();
    open.completesIn(queues.engine);
    open.cancelHasNoEffect();
    open.onCancel(() -> {}); // so that a wait that times out cancels it
    check(open, open::completeExceptionally);
    return open;
  }

  private void check(Reply<Void> open, Consumer<Throwable> onFailure) {
    if (open.isDone()) {
      return;
    }
    long contactLosses = queues.watches.contactLosses();
    Recovery.whenDone(
        QueueKeys.first(queues.kv, Bytes.of(name + "/")),
        (found, failure) -> {
          if (failure != null) {
            onFailure.accept(failure);
          } else if (found.first().isEmpty()) {
            open.complete(null);
          } else {
            Watch holder = Watch.key(found.first().get().key()).fromRevision(found.revision() + 1);
            await(holder.whileInContact(contactLosses), open);
          }
        },
        thrown -> open.completeExceptionally(Failures.toException(thrown)));
  }

  /** A wait that has begun outlasts an outage. */
  private void checkAgain(Reply<Void> open) {
    check(
        open,
        failure -> {
          if (Failures.isTemporary(failure, queues.engine)) {
            queues.engine.pause(
                RETRY_NANOS, () -> queues.engine.execute(1, open, () -> checkAgain(open)));
          } else {
            open.completeExceptionally(failure);
          }
        });
  }

  private void await(Watch holder, Reply<Void> open) {
    Reply<Void> gone = new Reply<>();
    Watcher watcher =
        queues.watches.listen(
            holder,
            new WatchListener() {
              @Override
              public void onBatch(WatchBatch batch) {
                gone.complete(null);
              }

              @Override
              public void onEnd(RuntimeException reason) {
                if (reason instanceof CompactedException) {
                  gone.complete(null);
                } else {
                  gone.completeExceptionally(reason);
                }
              }
            });
    open.onCancel(watcher::close);
    if (open.isDone()) {
      watcher.close();
    }
    Recovery.whenDone(
        gone,
        (done, failure) -> {
          watcher.close();
          if (failure == null) {
            checkAgain(open);
          } else {
            open.completeExceptionally(failure);
          }
        },
        thrown -> open.completeExceptionally(Failures.toException(thrown)));
  }
}
