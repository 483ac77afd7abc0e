package dev.balsa.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Limits how long an acquisition of a lock or leadership waits. */
final class TimedAcquisition {

  private TimedAcquisition() {}

  /**
   * Returns the result of an acquisition, or, if it does not complete in time, cancels it and
   * returns an empty result.
   *
   * @param onDiscard releases a result that arrived just when the caller cancelled
   */
  static <T> Reply<Optional<T>> of(
      Reply<T> awaited, Duration timeout, ClientRuntime calls, Consumer<T> onDiscard) {
    Reply<Optional<T>> inTime = new Reply<>();
    inTime.onCancel(() -> awaited.cancel(true));
    inTime.cancelHasNoEffect();
    int depth = CallbackExecutor.depthHere();
    Executor callbacks = callback -> calls.execute(depth, inTime, callback);
    ClientTimer.Alarm alarm =
        calls
            .timer()
            .after(
                TimeUnit.NANOSECONDS.convert(timeout), () -> onTimeout(awaited, inTime, callbacks));
    var unused =
        awaited.whenComplete(
            (result, failure) -> {
              alarm.cancel();
              if (!(Reply.reason(failure) instanceof CancellationException)) {
                callbacks.execute(() -> settle(inTime, result, Reply.reason(failure), onDiscard));
              }
            });
    return inTime;
  }

  /**
   * Reports the end of the time only after the cancellation, so that the caller's next attempt
   * finds that this one is leaving the queue.
   */
  private static <T> void onTimeout(
      Reply<T> awaited, Reply<Optional<T>> inTime, Executor callbacks) {
    if (awaited.cancel(true)) {
      callbacks.execute(() -> inTime.complete(Optional.empty()));
    }
  }

  private static <T> void settle(
      Reply<Optional<T>> inTime, T result, Throwable failure, Consumer<T> onDiscard) {
    if (failure != null) {
      inTime.completeExceptionally(failure);
    } else if (!inTime.complete(Optional.of(result))) {
      onDiscard.accept(result);
    }
  }
}
