package dev.balsa.client;

import dev.balsa.client.env.Recovery;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The reply to an operation that sends several requests, one after the other. Cancelling it cancels
 * the current request and prevents further ones, and whatever a step throws becomes its failure.
 *
 * @param <T> the type of the result
 */
final class ReplyChain<T> {

  private final Reply<T> reply = new Reply<>();
  private final Consumer<Throwable> abort = this::abort;
  private final Executor failures;
  private volatile Reply<?> current;

  ReplyChain() {
    this(Runnable::run);
  }

  /**
   * @param failures runs the task that fails the reply, and with it the caller's callbacks
   */
  ReplyChain(Executor failures) {
    this.failures = failures;
    reply.onCancel(this::cancelStep);
  }

  private void cancelStep() {
    Reply<?> step = current;
    if (step != null) {
      boolean unused = step.cancel(true);
    }
  }

  Reply<T> reply() {
    return reply;
  }

  /** Sends a request whose failure ends the operation. */
  <R> void step(Supplier<Reply<R>> request, Consumer<R> onResult) {
    step(request, onResult, this::fail);
  }

  /** Sends a request, unless the operation has ended. */
  <R> void step(Supplier<Reply<R>> request, Consumer<R> onResult, Consumer<Throwable> onFailure) {
    if (reply.isDone()) {
      return;
    }
    // If there is no memory for the lambda, the caller's own handler aborts the chain.
    Recovery.guard(next -> start(next, onResult, onFailure), request, abort);
  }

  private <R> void start(
      Supplier<Reply<R>> request, Consumer<R> onResult, Consumer<Throwable> onFailure) {
    Reply<R> step = request.get();
    current = step;
    if (reply.isCancelled()) {
      cancelStep();
    }
    Recovery.whenDone(
        step,
        (result, failure) -> {
          if (failure == null) {
            onResult.accept(result);
          } else {
            onFailure.accept(failure);
          }
        },
        abort);
  }

  /** Ends the operation after a step has thrown, perhaps after it has sent a write. */
  void abort(Throwable thrown) {
    fail(
        thrown instanceof RuntimeException
            ? thrown
            : new OutcomeUnknownException("the client failed: " + thrown, thrown));
  }

  void complete(T result) {
    end(result, null);
  }

  void fail(Throwable failure) {
    failures.execute(() -> end(null, failure));
  }

  private void end(T result, Throwable failure) {
    reply.settle(result, failure);
    reply.onCancel(null); // so that a reply that is kept does not keep its request
  }
}
