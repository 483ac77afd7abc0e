package dev.balsa.client;

import dev.balsa.api.ClientError;
import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.settings.DurationText;
import dev.balsa.client.engine.threads.ClientTimer;
import dev.balsa.client.env.Recovery;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the request timeout to the application's functions and codecs for which a call of a map
 * waits. On another thread than the caller's, they may need a lock that the caller holds, or a
 * class that it is initializing, and the call would never end. Thread-safe.
 */
final class FunctionMonitor {

  private final ClientContext context;
  private final long timeoutNanos;
  private final Set<Run> runs;

  /** One alarm serves all runs, because nearly all of them end within microseconds. */
  private final AtomicBoolean checkScheduled = new AtomicBoolean();

  FunctionMonitor(ClientContext context) {
    this.context = context;
    timeoutNanos = context.settings().requestTimeout().toNanos();
    runs = context.environment().newConcurrentSet();
  }

  /** One run of a function, or its wait for a thread. It either finishes or times out. */
  final class Run {
    private final Bytes key;
    private final @Nullable Thread thread;
    private final Consumer<BalsaException> onTimeout;
    private final long sinceNanos = context.nanoTime();
    private volatile BalsaException failure;

    private Run(Bytes key, @Nullable Thread thread, Consumer<BalsaException> onTimeout) {
      this.key = key;
      this.thread = thread;
      this.onTimeout = onTimeout;
    }

    /** Returns false if it has timed out, so that its result must have no effect. */
    boolean finish() {
      return runs.remove(this);
    }

    private void timeOut() {
      String subject = "the function or codec for the key " + key;
      failure = timedOut(subject, thread, context.settings().requestTimeout()).about(key);
      if (runs.remove(this)) {
        Recovery.run(onTimeout, failure);
      }
    }
  }

  /**
   * Returns the failure of a call that has waited too long for the application's code.
   *
   * @param thread that runs the code; null if it has got none
   */
  static RetryLaterException timedOut(String subject, @Nullable Thread thread, Duration timeout) {
    String time = DurationText.of(timeout);
    if (thread == null) {
      String text = "%s has got no thread within %s".formatted(subject, time);
      return new RetryLaterException(ClientError.TIMED_OUT.message(text), null);
    }
    StackTraceElement[] frames = thread.getStackTrace();
    Exception stack = new Exception("the stack of " + thread);
    stack.setStackTrace(frames);
    String text =
        ("%s has not returned within %s; it waits %s, on the thread \"%s\". It may need a lock"
                + " that its caller holds, or a class that its caller is initializing")
            .formatted(subject, time, placeOf(frames), thread.getName());
    return new RetryLaterException(ClientError.TIMED_OUT.message(text), stack);
  }

  /** The innermost frame outside the JDK and the client says more than that of a lock. */
  private static String placeOf(StackTraceElement[] frames) {
    return Arrays.stream(frames)
        .filter(frame -> !"java.base".equals(frame.getModuleName()))
        .filter(frame -> !frame.getClassName().startsWith("dev.balsa.client."))
        .findFirst()
        .map(frame -> "at " + frame)
        .orElse("before its first line, as for a static initializer");
  }

  /**
   * Begins a run.
   *
   * @param thread that runs the function; null while it waits for one
   * @param onTimeout runs on the timer, and gets a failure that promises no effect
   */
  Run start(Bytes key, @Nullable Thread thread, Consumer<BalsaException> onTimeout) {
    Run run = new Run(key, thread, onTimeout);
    boolean started = false;
    try {
      runs.add(run);
      checkAfter(timeoutNanos);
      started = true;
      return run;
    } finally {
      if (!started) {
        runs.remove(run);
      }
    }
  }

  private void checkAfter(long nanos) {
    if (!checkScheduled.get() && checkScheduled.compareAndSet(false, true)) {
      ClientTimer.Alarm alarm = null;
      try {
        alarm = context.timer().after(nanos, this::check);
      } finally {
        if (alarm == null) {
          checkScheduled.set(false);
        }
      }
    }
  }

  /** If this throws, the timer runs it again. */
  private void check() {
    long pauseNanos = timeoutNanos;
    for (Run each : runs) {
      long leftNanos = timeoutNanos - (context.nanoTime() - each.sinceNanos);
      if (leftNanos <= 0) {
        each.timeOut();
      } else {
        pauseNanos = Math.min(pauseNanos, leftNanos);
      }
    }
    checkScheduled.set(false);
    if (!runs.isEmpty()) {
      checkAfter(pauseNanos);
    }
  }

  /** Makes a call that runs all of the application's code through its {@link Call}. */
  <T extends @Nullable Object> Reply<T> call(Function<Call, Reply<T>> start) {
    Call call = new Call();
    Reply<T> reply = start.apply(call);
    call.reply.complete(reply);
    return reply;
  }

  /** A call whose reply fails if one of its functions times out. */
  final class Call {
    private final Thread caller = Thread.currentThread();
    private final Consumer<BalsaException> fail = this::fail;

    /** Completes when the call returns its reply. */
    private final CompletableFuture<Reply<?>> reply = new CompletableFuture<>();

    private Call() {}

    /** Runs a function on this thread, and throws the call's failure if it returns too late. */
    <T extends @Nullable Object> T run(Bytes key, Supplier<T> function) {
      Thread thread = Thread.currentThread();
      if (thread == caller && !reply.isDone()) { // no other thread waits for it
        return function.get();
      }
      Run run = start(key, thread, fail);
      T result;
      boolean inTime;
      try {
        result = function.get();
      } finally {
        inTime = run.finish();
      }
      if (!inTime) {
        throw run.failure;
      }
      return result;
    }

    private void fail(BalsaException failure) {
      var unused =
          reply.thenAccept(it -> it.handOver(() -> it.completeExceptionally(failure), context));
    }
  }
}
