package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Asynchronous work under a lock. The lock goes only to the work and never through the caller's
 * reply, so a caller that stops listening cannot drop it. Thread-safe.
 *
 * @param <T> the type of the work's result
 */
final class LockScope<T> {

  private final Reply<HeldLock> acquisition;
  private final Function<? super HeldLock, ? extends CompletionStage<T>> work;
  private final Reply<T> reply = new Reply<>();
  private final Consumer<Throwable> onThrow = this::aborted;

  /** The lock while no work runs under it; otherwise null. */
  private volatile HeldLock idle;

  LockScope(
      Reply<HeldLock> acquisition, Function<? super HeldLock, ? extends CompletionStage<T>> work) {
    this.acquisition = acquisition;
    this.work = work;
  }

  Reply<T> begin() {
    reply.followsWork();
    reply.onCancel(this::leaveQueue);
    Recovery.whenDone(reply, (result, failure) -> leaveQueue(), thrown -> leaveQueue());
    Recovery.whenDone(acquisition, this::acquired, onThrow);
    return reply;
  }

  private void leaveQueue() {
    boolean unused = acquisition.cancel(true);
  }

  private void acquired(HeldLock lock, Throwable failure) {
    if (failure != null) {
      reply.completeExceptionally(failure);
      return;
    }
    idle = lock;
    // Never cancelled: a cancelled future is done at once, while its work may still be running.
    CompletionStage<T> running = reply.isDone() ? Reply.of(null) : Reply.of(lock).thenCompose(work);
    idle = null;
    Recovery.whenDone(running, (result, thrown) -> release(lock, result, thrown), onThrow);
  }

  private void release(HeldLock lock, T result, Throwable failure) {
    idle = lock;
    Reply<Void> released = lock.unlockAndCheck();
    Recovery.whenDone(
        released,
        (done, keepsTrying) -> {
          if (failure != null) {
            lock.addLossTo(failure);
          }
          reply.settle(result, failure == null && lock.wasLost() ? lock.loss() : failure);
        },
        onThrow);
  }

  private void aborted(Throwable thrown) {
    HeldLock lock = idle;
    if (lock != null) {
      var unused = lock.unlockAfter(null);
    }
    reply.completeExceptionally(
        new OutcomeUnknownException("the client failed: " + thrown, thrown));
  }
}
