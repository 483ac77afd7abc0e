package dev.balsa.client;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Completes the reply of a {@link RetryingCall} on the right thread.
 *
 * @param <A> the type of the response message
 * @param <R> the type of the caller's result
 */
final class ReplyDelivery<A, R> {
  private final ClientRuntime calls;
  private final Reply<R> reply;
  private final Function<A, R> result;
  private final int depth;
  private Consumer<R> onDiscard = made -> {};

  ReplyDelivery(ClientRuntime calls, Reply<R> reply, Function<A, R> result, int depth) {
    this.calls = calls;
    this.reply = reply;
    this.result = result;
    this.depth = depth;
  }

  /** See {@link RetryingCall#onDiscard}. */
  void onDiscard(Consumer<R> action) {
    onDiscard = action;
  }

  /**
   * @param immediate whether this thread is still sending the request
   * @param inline whether this thread may run what depends on the reply
   */
  void succeed(A response, boolean immediate, boolean inline) {
    Runnable completion =
        () -> {
          if (!reply.isDone()) { // else the caller cancelled while the response waited for a thread
            complete(response);
          }
          forgetRequest();
        };
    if (immediate) {
      calls.immediateReplies().defer(depth, reply, completion);
    } else if (inline) {
      RequestQueue.runDelivery(completion);
    } else if (!reply.handOver(completion)) {
      calls.execute(depth, reply, completion);
    }
  }

  /** Completes the reply on this thread. */
  void complete(A response) {
    try {
      R made = result.apply(response);
      if (!reply.complete(made)) {
        onDiscard.accept(made);
      }
    } catch (RuntimeException e) {
      reply.completeExceptionally(e);
    }
  }

  void fail(RuntimeException reason, boolean inline) {
    Runnable completion =
        () -> {
          reply.completeExceptionally(reason);
          forgetRequest();
        };
    if (inline) {
      RequestQueue.runDelivery(completion);
    } else {
      calls.execute(depth, reply, completion);
    }
  }

  /**
   * Removes the reference from the reply to the request, so that keeping many replies does not keep
   * their requests in memory.
   */
  void forgetRequest() {
    reply.onCancel(null);
  }
}
