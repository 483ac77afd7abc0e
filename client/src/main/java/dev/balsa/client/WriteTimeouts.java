package dev.balsa.client;

import dev.balsa.api.ClientError;
import dev.balsa.client.engine.ClientContext;
import java.time.Duration;

/**
 * Applies the request timeout to the writes of maps and counters, which wait for each other before
 * they are sent. As in the engine's queue, waiting uses up no time while servers answer.
 *
 * <p>Only answers that needed a quorum count here. The engine's queue also counts local reads,
 * which wait in it, too. They do not wait for a key's writes, so during an outage they would give
 * each of those a timeout of its own, one after another. Thread-safe.
 */
final class WriteTimeouts {

  private final ClientContext context;
  private final long timeoutNanos;
  private volatile long answeredNanos;

  /** The last failure that was no server's answer; null if there has been an answer since. */
  private volatile Throwable outage;

  WriteTimeouts(ClientContext context) {
    this.context = context;
    timeoutNanos = context.settings().requestTimeout().toNanos();
    answeredNanos = context.nanoTime();
  }

  /**
   * Notes the end of a request.
   *
   * @param failure null if it has succeeded
   */
  void ended(Throwable failure) {
    if (failure == null
        || failure instanceof InvalidRequestException
        || failure instanceof NotAllowedException) {
      answeredNanos = context.nanoTime();
      outage = null;
    } else {
      outage = failure;
    }
  }

  /** Returns the time that a write has left, which may be negative. */
  Duration left(long sinceNanos) {
    return Duration.ofNanos(timeoutNanos - (context.nanoTime() - start(sinceNanos)));
  }

  /** A request lasts as long as its youngest write may, so the others must not be much older. */
  boolean mayShare(long firstSinceNanos, long otherSinceNanos) {
    return Math.abs(start(otherSinceNanos) - start(firstSinceNanos)) <= timeoutNanos / 10;
  }

  /** Whether functions that have run since then leave their round most of its timeout. */
  boolean leavesTimeToSend(long beganNanos) {
    return context.nanoTime() - beganNanos <= timeoutNanos / 10;
  }

  private long start(long sinceNanos) {
    long answered = answeredNanos;
    return answered - sinceNanos > 0 ? answered : sinceNanos;
  }

  /** Returns the failure of a write that is late before it has been sent. */
  BalsaException unsent() {
    Throwable cause = outage;
    String text =
        ClientError.TIMED_OUT.message(
            "it waited for an earlier write"
                + (cause == null ? "" : ", which failed: " + cause.getMessage()));
    return cause instanceof RetryLaterException
        ? new RetryLaterException(text, cause)
        : new UnavailableException(text, cause);
  }
}
