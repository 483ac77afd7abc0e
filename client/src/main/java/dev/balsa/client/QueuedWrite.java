package dev.balsa.client;

import io.grpc.Context;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write of a map or a counter, from the call until its reply completes.
 *
 * @param <T> the type of the caller's result
 */
abstract sealed class QueuedWrite<T extends @Nullable Object>
    implements WriteCore.Write, AllWrites.Part {

  final Bytes key;
  final int bytes;
  final long sinceNanos;
  final Reply<T> reply = new Reply<>();
  final Context context = Context.current();

  private final Calls calls;

  /** Null until the outcome is known. The reply completes later, on the caller's executor. */
  private volatile Runnable completion;

  private QueuedWrite(Calls calls, Bytes key, int bytes) {
    this.calls = calls;
    this.key = key;
    this.bytes = bytes;
    sinceNanos = calls.context().nanoTime();
    reply.onCancel(() -> {}); // so that it is cancelled, and not sent, if its caller stops waiting
    reply.completesIn(calls.context());
    reply.direct(calls.immediateReplies());
    reply.logIfIgnored(calls.ignoredFailures(), key);
  }

  /** A write whose operation does not depend on the stored value. */
  static final class Plain<T extends @Nullable Object> extends QueuedWrite<T> {
    /** Asked when it is the key's turn. */
    final Supplier<Op> op;

    /** Makes the caller's result from that of the operation and the revision. */
    final BiFunction<OpResult, Long, T> result;

    Plain(Calls calls, Bytes key, int valueBytes, Op op, BiFunction<OpResult, Long, T> result) {
      this(calls, key, valueBytes, () -> op, result);
    }

    Plain(
        Calls calls,
        Bytes key,
        int valueBytes,
        Supplier<Op> op,
        BiFunction<OpResult, Long, T> result) {
      super(calls, key, key.size() + valueBytes);
      this.op = op;
      this.result = result;
    }
  }

  /** The function of an update. */
  @FunctionalInterface
  interface Updater<T extends @Nullable Object> {

    /**
     * Returns what becomes of a key.
     *
     * @param stored null if the key does not exist
     * @param revision that of the stored value; 0 if there is none, or it is not written yet
     */
    Change<T> apply(@Nullable Bytes stored, long revision);
  }

  /** A write that computes the new value from the stored one. */
  static final class Update<T extends @Nullable Object> extends QueuedWrite<T> {
    final Updater<T> function;

    /** Whether it shares no write, because the server has refused one that it was part of. */
    volatile boolean alone;

    /** The thread that runs the function; null for the client's executor. */
    final @Nullable WaitingCaller caller;

    Update(Calls calls, Bytes key, Updater<T> function, @Nullable WaitingCaller caller) {
      super(calls, key, key.size());
      this.function = function;
      this.caller = caller;
    }

    @Override
    void handOver(Runnable outcome) {
      if (caller == null) {
        super.handOver(outcome);
      } else {
        caller.execute(outcome);
      }
    }
  }

  /** An addition to the counter whose prefix is the key. */
  static final class Addition extends QueuedWrite<Long> {
    final long delta;

    /** The counter's time to live if this addition creates it; 0 for none. */
    final long ttlSeconds;

    Addition(Calls calls, Bytes prefix, long delta, long ttlSeconds) {
      super(calls, prefix, prefix.size());
      this.delta = delta;
      this.ttlSeconds = ttlSeconds;
    }
  }

  /**
   * What an update leaves, and the caller's result.
   *
   * @param value null for none
   * @param ttlSeconds the new time to live; 0 to keep the present one
   */
  record Change<T extends @Nullable Object>(@Nullable Bytes value, long ttlSeconds, T result) {}

  @Override
  public final Bytes key() {
    return key;
  }

  @Override
  public final Reply<T> reply() {
    return reply;
  }

  @Override
  public final int bytes() {
    return bytes;
  }

  @Override
  public final boolean hasEnded() {
    return completion != null || reply.isDone();
  }

  final void succeed(T result) {
    end(() -> reply.complete(result));
  }

  final void fail(Throwable failure) {
    if (completion == null) {
      reply.failing(failure);
    }
    end(() -> reply.completeExceptionally(failure));
  }

  private void end(Runnable outcome) {
    if (completion == null) {
      completion = outcome;
    }
  }

  /** Tells the caller the outcome, if there is one. May be repeated. */
  final void deliver() {
    Runnable outcome = completion;
    if (outcome != null) {
      handOver(outcome);
    }
  }

  void handOver(Runnable outcome) {
    reply.handOver(outcome, calls.context());
  }
}
