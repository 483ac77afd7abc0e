package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that other clients wait at until it is lifted. Only its holder lifts it, and only by
 * {@link #lift}. If that dies, loses its lease, or closes its hold without lifting it, its work may
 * be half done. Then {@link #pass} fails until another holder has lifted the barrier. Thread-safe.
 *
 * <pre>{@code
 * Barrier ready = client.locks().barrier("schema/migrated");
 * try (HeldLock hold = ready.hold(Duration.ofSeconds(10)).await()) {
 *   migrate(hold.fence());
 *   ready.lift(hold).await();                       // not reached if the migration throws
 * }
 * ready.pass().await();                             // in other clients: waits for the migration
 * }</pre>
 */
public final class Barrier {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private final QueueWatches queues;
  private final NamedLock holding;
  private final String name;
  private final BarrierMarks marks;

  Barrier(QueueWatches queues, NamedLock holding, String name) {
    this.queues = queues;
    this.holding = holding;
    this.name = name;
    marks = new BarrierMarks(queues, name);
  }

  /**
   * Closes the barrier until the result is passed to {@link #lift}. Several clients may hold it; it
   * opens when all have lifted it.
   *
   * @param ttl after how long the waiters learn that its holder has died
   */
  public Reply<HeldLock> hold(Duration ttl) {
    Reply<HeldLock> acquisition = holding.acquire(ttl);
    Reply<HeldLock> held = new Reply<>();
    held.completesIn(queues.engine);
    held.cancelHasNoEffect();
    held.onCancel(
        () -> {
          boolean unused = acquisition.cancel(true);
        });
    Recovery.whenDone(
        acquisition,
        (holder, failure) -> {
          if (failure == null) {
            mark(holder, held);
          } else {
            held.completeExceptionally(failure);
          }
        },
        thrown ->
            giveUp(
                () -> {
                  if (acquisition.state() == Future.State.SUCCESS) {
                    acquisition.join().unlockAfter(null).seen();
                  }
                },
                held,
                thrown));
    return held;
  }

  private void mark(HeldLock holder, Reply<HeldLock> held) {
    Runnable lift = () -> holder.unlockAfter(() -> marks.remove(holder)).seen();
    Recovery.whenDone(
        marks.put(holder),
        (abandoned, failure) -> {
          if (failure != null) {
            giveUp(lift, held, Reply.reason(failure));
            return;
          }
          // A hold that its caller never gets must not repair the barrier.
          Runnable unwanted = abandoned.isEmpty() ? lift : () -> holder.unlockAfter(null).seen();
          Recovery.whenDone(
              marks.takeOver(holder, abandoned),
              (done, lost) -> {
                if (lost != null) {
                  giveUp(unwanted, held, Reply.reason(lost));
                } else if (!held.complete(holder)) {
                  unwanted.run();
                }
              },
              thrown -> giveUp(unwanted, held, thrown));
        },
        thrown -> giveUp(lift, held, thrown));
  }

  private static void giveUp(Runnable release, Reply<HeldLock> held, Throwable failure) {
    held.completeExceptionally(Failures.toException(failure));
    if (held.isCompletedExceptionally()) {
      release.run();
    }
  }

  /**
   * Declares the holder's work finished, and releases its hold. During an outage, the client keeps
   * trying for as long as the hold lasts.
   *
   * @return fails with {@link LeaseLostException} if the hold was lost; the barrier is not lifted
   *     then
   * @throws IllegalArgumentException if this is no hold of this barrier
   * @throws IllegalStateException if the hold was released before
   */
  public Reply<@Nullable Void> lift(HeldLock hold) {
    if (!hold.name().equals(name)) {
      throw new IllegalArgumentException(
          "a hold of \"%s\" cannot lift the barrier \"%s\"".formatted(hold.name(), name));
    } else if (hold.isUnlocked()) {
      throw new IllegalStateException("the hold of the barrier " + name + " was released before");
    }
    Reply<Void> lifted = new Reply<>();
    lifted.completesIn(queues.engine);
    lifted.logIfIgnored(queues.kv.calls.ignoredFailures(), Bytes.of(name));
    Reply<Void> released = hold.unlockAfter(() -> marks.remove(hold));
    Reply<?> removal = hold.lastStep();
    Recovery.whenDone(
        removal == null
            ? Reply.<Void>failed(hold.loss())
            : CompletableFuture.allOf(removal, released),
        (_, failure) -> lifted.settle(null, failure),
        thrown -> lifted.completeExceptionally(Failures.toException(thrown)));
    return lifted;
  }

  /**
   * Waits until the barrier is open. The reply fails with {@link LeaseLostException} if a holder
   * has died, lost its lease or not called {@link #lift}, and no later one has lifted the barrier.
   */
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
    Bytes prefix = Bytes.of(name + "/");
    then(
        QueueKeys.oldest(queues.kv, prefix),
        open,
        onFailure,
        oldest -> {
          if (oldest.kvs().isEmpty()) {
            open.complete(null);
            return;
          }
          then(
              QueueKeys.first(queues.kv, prefix, oldest),
              open,
              onFailure,
              found -> {
                if (found.first().isEmpty()) {
                  checkMarks(found.revision(), open, onFailure);
                } else {
                  Watch holder =
                      Watch.key(found.first().get().key()).fromRevision(found.revision() + 1);
                  await(holder.whileInContact(contactLosses), open);
                }
              });
        });
  }

  /**
   * @param revision one at which the barrier had no holder
   */
  private void checkMarks(long revision, Reply<Void> open, Consumer<Throwable> onFailure) {
    then(
        queues.kv.get(marks.all()),
        open,
        onFailure,
        found -> {
          if (found.kvs().isEmpty()) {
            open.complete(null);
          } else if (found.kvs().stream().anyMatch(mark -> mark.createRevision() > revision)) {
            checkAgain(open); // a new holder has come
          } else {
            open.completeExceptionally(marks.abandoned());
          }
        });
  }

  private static void then(
      Reply<GetResult> reading,
      Reply<Void> open,
      Consumer<Throwable> onFailure,
      Consumer<GetResult> next) {
    Recovery.whenDone(
        reading,
        (found, failure) -> {
          if (failure == null) {
            next.accept(found);
          } else {
            onFailure.accept(failure);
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
                RETRY_NANOS, () -> queues.engine.execute(open, () -> checkAgain(open)));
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
