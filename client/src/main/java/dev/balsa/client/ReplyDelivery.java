package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.call.Cancellable;
import dev.balsa.client.engine.call.ResponseListener;
import dev.balsa.client.engine.threads.Deliveries;
import dev.balsa.client.env.RetriedFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Completes the reply to a request on the right thread.
 *
 * @param <A> the type of the response message
 * @param <R> the type of the caller's result
 */
final class ReplyDelivery<A, R> implements ResponseListener<A> {

  private final ClientContext context;
  private final ImmediateReplies immediateReplies;
  private final Reply<R> reply = new Reply<>();
  private final Function<A, R> result;

  /** The retried function that has sent this read; null for none. */
  private final RetriedFunction function = RetriedFunction.current();

  // Set before the request is sent.
  private Consumer<R> onDiscard = made -> {};
  private Consumer<A> onResponse = response -> {};
  private Runnable onRepeat = () -> {};
  private boolean inline;

  /** Set before the reply is handed out. */
  private Cancellable request;

  ReplyDelivery(ClientContext context, ImmediateReplies immediateReplies, Function<A, R> result) {
    this.context = context;
    this.immediateReplies = immediateReplies;
    this.result = result;
    reply.completesIn(context);
    reply.onCancel(() -> request.cancel());
  }

  Reply<R> reply() {
    return reply;
  }

  /** Sets what to do with a result that arrives just when the caller cancels. */
  ReplyDelivery<A, R> onDiscard(Consumer<R> action) {
    onDiscard = action;
    return this;
  }

  /** Sets what to do with a successful response before the reply completes. */
  void onResponse(Consumer<A> action) {
    onResponse = action;
  }

  /** Sets what to do before the reply completes if the write may have been executed twice. */
  ReplyDelivery<A, R> onRepeat(Runnable action) {
    onRepeat = action;
    return this;
  }

  @Override
  public void repeated() {
    onRepeat.run();
  }

  /** Lets the thread that receives a successful response complete the reply. */
  ReplyDelivery<A, R> inline() {
    inline = true;
    return this;
  }

  /** Sets the request that ends when the reply is cancelled. */
  void cancels(Cancellable sent) {
    request = sent;
  }

  /** The caller may complete the reply itself, as {@code orTimeout} does. */
  @Override
  public boolean isWanted() {
    return !reply.isDone();
  }

  @Override
  public void succeeded(A response, boolean immediate) {
    if (immediate && immediateReplies.tryAdd()) {
      complete(response);
      return;
    }
    Runnable completion = () -> complete(response);
    if (immediate) {
      immediateReplies.defer(reply, completion);
    } else if (inline) {
      Deliveries.run(completion);
    } else {
      reply.handOver(completion, context);
    }
    reply.leavePending();
  }

  private void complete(A response) {
    if (function == null) {
      completeHere(response);
    } else {
      function.resume(() -> completeHere(response));
    }
  }

  private void completeHere(A response) {
    try {
      onResponse.accept(response);
      if (!reply.isDone()) { // else the caller cancelled while the response waited for a thread
        R made = result.apply(response);
        if (!reply.complete(made)) {
          onDiscard.accept(made);
        }
      }
    } catch (RuntimeException e) {
      reply.completeExceptionally(e);
    }
    forgetRequest();
  }

  @Override
  public void failed(RuntimeException failure, boolean mayHaveHadEffect) {
    RuntimeException last = Failures.toException(failure);
    RuntimeException reason = mayHaveHadEffect ? Failures.withoutFalsePromise(last) : last;
    reply.failing(reason);
    context.execute(
        reply,
        () -> {
          if (function == null) {
            reply.completeExceptionally(reason);
          } else {
            function.resume(() -> reply.completeExceptionally(reason));
          }
          forgetRequest();
        });
    reply.leavePending();
  }

  /** Keeping many replies must not keep their requests in memory. */
  private void forgetRequest() {
    reply.onCancel(null);
  }
}
