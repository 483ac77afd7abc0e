package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.engine.threads.Callbacks;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.Waits;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future result of a request. Chain callbacks to it, as to every {@link
 * java.util.concurrent.CompletionStage}, or wait for it with {@link #await()}.
 *
 * <p>Callbacks run on the client's executor. With the default executor, they may block and wait for
 * other replies. {@link #cancel} cancels the request, but a write may still take effect.
 *
 * <p>If a write fails and the caller neither waits for its reply nor has a callback for the
 * failure, this class's logger warns a few seconds later, or when the client is closed.
 *
 * <p>The worker of a fork-join pool runs no other task while it is in {@link #await()}, except for
 * the reply of {@link Locks#withLockAsync}, whose work may be such a task.
 *
 * @param <T> the type of the result
 */
public final class Reply<T extends @Nullable Object> extends CompletableFuture<T> {

  private static final Consumer<Reply<?>> CANCEL_AGAIN = Reply::cancelAgain;

  private volatile Runnable onCancel;
  private volatile boolean cancelHasNoEffect;

  // Set before the reply is handed out.
  private boolean readsOnly;

  /** Null unless the request may go to an embedded member, or adds to a counter. */
  private ImmediateReplies immediateReplies;

  /** Takes the task that completes this reply to a waiting thread; null if none has waited. */
  private volatile CompletableFuture<Runnable> waiter;

  /** Whether this is a stage that was chained to another reply. */
  private boolean chained;

  /** Whether this completes only after work of the application. */
  private boolean followsWork;

  /** Whether the callback that completes this may need a thread of the waiting caller's pool. */
  private boolean mayNeedPool = true;

  /** Null unless this is the reply to a write that has not ended. */
  private volatile PendingWrites.Link pending;

  /** Null unless this is the reply to a write, or is chained to one. */
  private ReplyUse use;

  /** The reply that the caller gets instead of this one; null if it gets this. */
  private volatile Reply<?> whole;

  /** Null for none. */
  private Runnable onEnd;

  Reply() {}

  static <T> Reply<T> failed(Throwable failure) {
    Reply<T> reply = new Reply<>();
    reply.completeExceptionally(failure);
    return reply;
  }

  static <T> Reply<T> of(T value) {
    Reply<T> reply = new Reply<>();
    reply.complete(value);
    return reply;
  }

  /** Removes the {@link CompletionException} that chaining adds to a failure. */
  static Throwable reason(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  /** Sets the action to run when the caller cancels; call it before the reply is handed out. */
  void onCancel(Runnable action) {
    onCancel = action;
  }

  /**
   * Sets an action for every outcome; call it before the reply is handed out. A dependent would
   * look like a callback of the caller.
   */
  void onEnd(Runnable action) {
    onEnd = action;
  }

  /**
   * Has a failure logged unless the caller gets it; call it before the reply is handed out.
   *
   * @param subject see {@link ReplyUse}
   */
  void logIfIgnored(IgnoredFailures log, Object subject) {
    use = new ReplyUse(log, this, subject);
  }

  /** Declares that a failure is that of another reply, which is the one that the caller gets. */
  void partOf(Reply<?> reply) {
    whole = reply;
  }

  /** Declares that the client knows the outcome, or does not need it. */
  void seen() {
    ReplyUse current = use;
    if (current != null) {
      current.seen();
    }
  }

  /** Announces a failure that may still wait for the executor when the client is closed. */
  void failing(Throwable failure) {
    ReplyUse current = use;
    if (whole != null) {
      whole.failing(failure);
    } else if (current != null && !chained && !isDone()) {
      try {
        current.failing(failure);
      } catch (OutOfMemoryError e) { // the caller needs the failure more than the log does
        current.seen();
      }
    }
  }

  /** Unlike the public methods, this does not count as a look at the outcome. */
  @SuppressWarnings("ReferenceEquality")
  boolean hasFailedWith(Throwable failure) {
    if (!chained) { // getNow would wrap the failure
      return super.isCompletedExceptionally();
    }
    try {
      T unused = super.getNow(null);
      return false;
    } catch (CompletionException | CancellationException e) {
      return reason(e) == reason(failure);
    }
  }

  /** Declares that a cancelled request has no effect, which is so for waiting for a lock. */
  void cancelHasNoEffect() {
    cancelHasNoEffect = true;
  }

  /** Declares that the request changes nothing, so that its outcome is never unknown. */
  void readsOnly() {
    readsOnly = true;
  }

  /** Declares that this reply waits for work that the application may have given to any pool. */
  void followsWork() {
    followsWork = true;
  }

  /** Declares whose executor completes this reply, so that a full pool need not reject a wait. */
  void completesIn(ClientContext context) {
    mayNeedPool = Callbacks.mayShareCallersPool(context.settings());
  }

  /** Completes this reply like another one; the failure is null if that succeeded. */
  void settle(T result, Throwable failure) {
    if (failure == null) {
      complete(result);
    } else {
      completeExceptionally(reason(failure));
    }
  }

  /** Lets a thread that waits complete this reply; see {@link #handOver}. */
  void direct(ImmediateReplies limit) {
    immediateReplies = limit;
  }

  /**
   * Has the executor run the task that completes this reply, or else a thread that waits for it,
   * which saves waking a callback thread.
   */
  void handOver(Runnable completion, ClientContext context) {
    CompletableFuture<Runnable> waiting = waiter;
    if (waiting == null || !waiting.complete(completion)) {
      context.execute(this, completion);
      leavePending();
    }
  }

  /**
   * Makes this reply leave a ring when it completes. A dependent would prevent {@link #handOver}.
   */
  void pendingAt(PendingWrites.Link link) {
    pending = link;
  }

  @Override
  public boolean complete(T value) {
    leavePending();
    ReplyUse current = use;
    if (current != null && !isDone()) {
      current.succeeded();
    }
    return ended(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    failing(failure);
    leavePending();
    return ended(super.completeExceptionally(failure));
  }

  private boolean ended(boolean justNow) {
    Runnable action = onEnd;
    if (action != null) {
      onEnd = null;
      action.run();
    }
    return justNow;
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
    var unused = whenComplete(this::settle); // it bypasses complete()
    return super.completeAsync(supplier, executor);
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    seen();
    return super.whenComplete(action);
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
    seen();
    return super.whenCompleteAsync(action);
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> action, Executor executor) {
    seen();
    return super.whenCompleteAsync(action, executor);
  }

  @Override
  public T getNow(T valueIfAbsent) {
    seen();
    return super.getNow(valueIfAbsent);
  }

  @Override
  public boolean isCompletedExceptionally() {
    seen();
    return super.isCompletedExceptionally();
  }

  /** Lets a closing client go on, although this reply may still wait for the executor. */
  void leavePending() {
    PendingWrites.Link link = pending;
    if (link != null) {
      link.remove();
      pending = null;
    }
  }

  /** An application's stage may depend on a task that only the waiting worker is free to run. */
  private boolean waitsAsPlainFuture() {
    return (chained || followsWork) && ForkJoinTask.inForkJoinPool();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    seen();
    try {
      if (waitsAsPlainFuture()) {
        return super.get();
      }
      return waitForResult();
    } catch (RejectedExecutionException e) {
      throw new ExecutionException(unknownOutcome(e));
    }
  }

  private T waitForResult() throws InterruptedException, ExecutionException {
    boolean direct = immediateReplies != null;
    if (direct) {
      immediateReplies.awaited();
    }
    if (direct && !isDone() && getNumberOfDependents() == 0) { // callbacks need the executor
      awaitHandOver();
    }
    Waits.beforeGet(this, mayNeedPool);
    return super.get();
  }

  private void awaitHandOver() throws InterruptedException, ExecutionException {
    CompletableFuture<Runnable> completion = new CompletableFuture<>();
    waiter = completion;
    var unused = handle((result, failure) -> completion.complete(() -> {}));
    try {
      Waits.beforeGet(completion, mayNeedPool);
      completion.get();
    } finally {
      completion.complete(() -> {}); // after an interrupt; a task that came just then still runs
      completion.join().run();
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    seen();
    try {
      if (!waitsAsPlainFuture()) {
        Waits.beforeGet(this, unit.toNanos(timeout), mayNeedPool);
      }
      return super.get(timeout, unit);
    } catch (RejectedExecutionException e) {
      throw new ExecutionException(unknownOutcome(e));
    }
  }

  @Override
  public T join() {
    seen();
    try {
      if (!waitsAsPlainFuture()) {
        Waits.beforeJoin(this, mayNeedPool);
      }
      return super.join();
    } catch (RejectedExecutionException e) {
      throw new CompletionException(unknownOutcome(e));
    }
  }

  /** Waits for any outcome. An interrupt stays set. */
  void awaitUninterruptibly() {
    CompletableFuture<?> ended = exceptionally(reportedByTheCaller -> null);
    Waits.beforeJoin(ended, mayNeedPool);
    ended.join();
  }

  /**
   * Returns this reply as a plain {@link CompletionStage}. Kotlin coroutines need it, because
   * {@link #await()} hides their extension function of the same name: {@code
   * client.kv().get("greeting").stage().await()} suspends.
   *
   * <p>Do not await a lock, a lease or a leadership in this way. A coroutine that is cancelled just
   * after the reply has completed drops the result, and the client keeps renewing it. Use {@link
   * Locks#withLockAsync}, or await it in {@code withContext(NonCancellable)} and close it in a
   * {@code finally} block.
   */
  public CompletionStage<T> stage() {
    return this;
  }

  @Override
  public <U extends @Nullable Object> Reply<U> newIncompleteFuture() {
    Reply<U> stage = new Reply<>();
    stage.chained = true;
    stage.mayNeedPool = mayNeedPool;
    if (use != null && use.chained(this, stage)) {
      stage.use = use;
    }
    return stage;
  }

  /**
   * Waits for the result. Requests are limited by the client's request timeout; waiting for a lock
   * or an election is not. An interrupt ends the wait like a timeout of {@link #await(Duration)}.
   *
   * @throws BalsaException if the request fails; its subclass tells the caller what to do next
   */
  public T await() {
    seen();
    try {
      return followsWork ? get() : waitForResult();
    } catch (InterruptedException e) {
      return interrupted(e);
    } catch (ExecutionException e) {
      throw unwrapped(e.getCause());
    } catch (RejectedExecutionException e) {
      return rejected(e);
    } catch (Error e) {
      return aborted(e);
    }
  }

  /**
   * Waits for the result for a limited time. If this is the reply to a request, the request is
   * cancelled after that. A result that arrives before the cancellation is returned, so a caller
   * that gets an exception holds no lock, leadership or lease.
   *
   * @throws BalsaException if the request fails; {@link OutcomeUnknownException} if there is no
   *     response in time, or {@link UnavailableException} if the request only reads; {@link
   *     RetryLaterException} if a lock was not acquired or an election not won in time, and the
   *     client has left its queue
   */
  public T await(Duration timeout) {
    seen();
    try {
      long nanos = TimeUnit.NANOSECONDS.convert(timeout);
      if (followsWork) {
        return get(nanos, TimeUnit.NANOSECONDS);
      }
      Waits.beforeGet(this, nanos, mayNeedPool);
      return super.get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      return interrupted(e);
    } catch (TimeoutException e) {
      if (!giveUp()) {
        return outcome();
      }
      throw cancelHasNoEffect
          ? new RetryLaterException("request still queued after " + DurationText.of(timeout), e)
          : noResponse("no response within " + DurationText.of(timeout), e);
    } catch (ExecutionException e) {
      throw unwrapped(e.getCause());
    } catch (RejectedExecutionException e) {
      return rejected(e);
    } catch (Error e) {
      return aborted(e);
    }
  }

  private T interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    if (giveUp()) {
      throw noResponse("interrupted while waiting for the response", e);
    }
    return outcome();
  }

  /** A caller that cannot wait must not get a lock later. Other requests go on. */
  private T rejected(RejectedExecutionException e) {
    if (!cancelHasNoEffect || giveUp()) {
      throw unknownOutcome(e);
    }
    return outcome();
  }

  /** A caller would take the pool's own exception for "no effect", and repeat its write. */
  private OutcomeUnknownException unknownOutcome(RejectedExecutionException e) {
    if (readsOnly || cancelHasNoEffect) {
      throw e;
    }
    return new OutcomeUnknownException(
        "the fork-join pool has no thread left to wait for the response; the request goes on", e);
  }

  private T aborted(Error e) {
    if (giveUp()) {
      throw e;
    }
    return outcome();
  }

  private BalsaException noResponse(String message, Exception cause) {
    return readsOnly
        ? new UnavailableException(message, cause)
        : new OutcomeUnknownException(message, cause);
  }

  /**
   * Cancels a reply that belongs to one request; other threads may wait for the others.
   *
   * @return false if that came too late, so that the caller has to take the outcome
   */
  private boolean giveUp() {
    if (onCancel != null) {
      try {
        boolean ignored = cancel(true);
      } catch (Error e) {
        Recovery.run(CANCEL_AGAIN, this);
      }
    }
    return !isDone() || isCancelled();
  }

  private void cancelAgain() {
    Runnable action = onCancel;
    if (cancel(true) && action != null) {
      action.run();
    }
  }

  private T outcome() {
    try {
      return getNow(null);
    } catch (CompletionException e) {
      throw unwrapped(reason(e));
    }
  }

  private static RuntimeException unwrapped(Throwable cause) {
    if (cause instanceof BalsaException failure) {
      return failure.copy().about(failure.key);
    }
    if (cause instanceof RuntimeException failure) {
      return failure;
    }
    return new IllegalStateException(cause);
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = completeExceptionally(new CancellationException("cancelled by the caller"));
    Runnable action = onCancel;
    if (cancelled && action != null) {
      action.run();
    }
    return cancelled || isCancelled();
  }
}
