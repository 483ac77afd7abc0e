package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Lease;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.Waits;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread of a job or partition group. It runs one session after another until it is closed,
 * whatever they throw. Only the application's callbacks are ever interrupted, so that no request is
 * abandoned halfway; all other waits end with {@link #wake}.
 */
final class RecipeThread {

  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  /** The longest wait before the thread looks at the clocks and its lease again. */
  static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  static final long SLOW_CALL_SECONDS = 30;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long MAX_BACKOFF_SECONDS = 300;

  final BalsaClient client;
  final ClientEnvironment environment;
  private final System.Logger logger;
  private final String subject;
  private final Consumer<Throwable> report = this::report;
  private final Consumer<Lease> revoke = Lease::close;

  private volatile Thread thread;
  private volatile CompletableFuture<Void> signal = new CompletableFuture<>();
  private volatile CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile boolean closing;
  private volatile boolean aborted;
  private volatile boolean ended;

  /** When to interrupt the running callback; null for never. Guarded by this. */
  private BooleanSupplier interruptWhen;

  // Used only by the thread.
  private Class<?> loggedFailure;
  private long loggedNanos;

  /** Code of the application. */
  interface Callback {
    void run() throws Exception;
  }

  /**
   * @param subject begins each message, such as "job invoices"
   */
  RecipeThread(BalsaClient client, Class<?> recipe, String subject) {
    this.client = client;
    this.subject = subject;
    environment = ClientEnvironment.of(client);
    logger = System.getLogger(recipe.getName());
  }

  static String checkName(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("the name must not be empty");
    }
    return name;
  }

  static Duration checkTtl(Duration ttl) {
    if (ttl.isNegative() || ttl.isZero()) {
      throw new IllegalArgumentException("the time to live must be positive, not " + ttl);
    }
    return ttl;
  }

  /** The delay after a callback has failed this many times in a row. */
  static Duration backoff(int failures) {
    return Duration.ofSeconds((long) Math.min(MAX_BACKOFF_SECONDS, Math.pow(2, failures - 1)));
  }

  void start(Runnable session) {
    thread = environment.newThread("balsa-" + subject.replace(' ', '-'), () -> loop(session));
    thread.start();
  }

  private void loop(Runnable session) {
    try {
      while (!isClosing()) {
        try {
          session.run();
        } catch (Throwable thrown) {
          failed(thrown);
          pause();
        }
      }
    } finally {
      ended = true;
      var closed = new IllegalStateException(subject + " is closed");
      ready.completeExceptionally(closed);
      ready = CompletableFuture.failedFuture(closed);
    }
  }

  /** Whether no new work may begin. */
  boolean isClosing() {
    return closing || client.isClosed();
  }

  /** Whether a caller of {@link #close} has given up waiting. */
  boolean isAborted() {
    return aborted;
  }

  // --- Waiting. ---

  /** Makes the thread look at its state again. Any thread may call this. */
  void wake() {
    synchronized (this) {
      if (interruptWhen != null && (aborted || interruptWhen.getAsBoolean())) {
        interruptWhen = null;
        thread.interrupt();
      }
    }
    signal.complete(null);
  }

  void wakeAfter(CompletionStage<?> stage) {
    Recovery.whenDone(stage, (result, failure) -> wake(), thrown -> wake());
  }

  /** Waits for {@link #wake}, at most for this time or a tick. */
  void park(long nanos) {
    try {
      if (isSignalledWithin(Math.min(nanos, TICK_NANOS))) {
        signal = new CompletableFuture<>();
      }
    } catch (OutOfMemoryError e) {
      Waits.forMemory(TICK_NANOS / 50);
    }
  }

  private boolean isSignalledWithin(long nanos) {
    try {
      Waits.beforeGet(signal, nanos);
      signal.get(nanos, TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | InterruptedException | ExecutionException e) {
      return false; // an interrupt was meant for a callback that has returned
    }
  }

  /** Waits for a tick before a retry, unless this is closed. */
  void pause() {
    long end = environment.nanoTime() + TICK_NANOS;
    for (long left = TICK_NANOS; left > 0 && !isClosing(); left = end - environment.nanoTime()) {
      park(left);
    }
  }

  /** Returns the result of a request, which is cancelled if this is closed first. */
  <T> T await(Reply<T> reply) {
    try {
      wakeAfter(reply);
      while (!reply.isDone() && !isClosing()) {
        park(TICK_NANOS);
      }
    } finally {
      if (!reply.isDone()) {
        boolean unused = reply.cancel(true);
      }
    }
    return reply.await();
  }

  /** Runs a session under a new lease, and then revokes it, which deletes the session's keys. */
  void withLease(Duration ttl, Consumer<Lease> session) {
    Lease lease = await(client.leases().grant(ttl));
    try {
      session.accept(lease);
    } finally {
      Recovery.run(revoke, lease);
    }
  }

  /**
   * Runs a callback.
   *
   * @param lost whether the callback has lost its right to run. Then, or when a close times out, it
   *     is interrupted. Null if it must never be interrupted.
   * @return what it has thrown, or null
   */
  Throwable call(Callback callback, BooleanSupplier lost) {
    try {
      synchronized (this) {
        interruptWhen = lost;
      }
      wake(); // the loss may have come first
      callback.run();
      return null;
    } catch (Throwable thrown) {
      return thrown;
    } finally {
      synchronized (this) {
        interruptWhen = null;
        boolean unused = Thread.interrupted();
      }
    }
  }

  // --- Reporting. ---

  /** The application's callbacks get a thread of their own, because they may block. */
  CompletionStage<@Nullable Void> ready() {
    CompletableFuture<Void> attempt = ready;
    if (attempt.isDone()) {
      return attempt.copy();
    }
    CompletableFuture<Void> told = new CompletableFuture<>();
    Recovery.whenDone(
        attempt,
        (result, failure) -> {
          Runnable tell =
              failure == null
                  ? () -> told.complete(null)
                  : () -> told.completeExceptionally(failure);
          environment.newThread("balsa-ready", tell).start();
        },
        told::completeExceptionally);
    return told.copy(); // wraps a failure as the copy of the attempt does
  }

  /**
   * Logs a warning unless the caller completes the result in time.
   *
   * @param warning asked after each interval, on another thread; empty if the delay does no harm
   *     yet
   */
  CompletableFuture<Void> warnIfSlow(Supplier<Optional<String>> warning) {
    CompletableFuture<Void> call = new CompletableFuture<>();
    checkLater(call, warning);
    return call;
  }

  private void checkLater(CompletableFuture<Void> call, Supplier<Optional<String>> warning) {
    try {
      environment.runLater(
          TimeUnit.SECONDS.toNanos(SLOW_CALL_SECONDS),
          () -> {
            if (!call.isDone()) {
              warning
                  .get()
                  .ifPresentOrElse(
                      message -> log(Level.WARNING, message, null),
                      () -> checkLater(call, warning));
            }
          });
    } catch (OutOfMemoryError noTimer) {
      call.complete(null); // the call matters more than the warning
    }
  }

  void succeeded() {
    ready.complete(null);
  }

  /** Reports a failure after which the caller tries again. Never throws. */
  void failed(Throwable reason) {
    Recovery.run(report, reason);
  }

  private void report(Throwable thrown) {
    if (isClosing()) {
      return;
    }
    Throwable reason =
        thrown instanceof CompletionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    CompletableFuture<Void> attempt = ready;
    ready = new CompletableFuture<>();
    attempt.completeExceptionally(reason);
    long now = environment.nanoTime();
    if (reason.getClass() != loggedFailure || now - loggedNanos > LOG_INTERVAL_NANOS) {
      boolean temporary =
          reason instanceof BalsaException
              && !(reason instanceof NotAllowedException
                  || reason instanceof InvalidRequestException);
      log(
          temporary ? Level.WARNING : Level.ERROR,
          "cannot proceed and keeps trying: " + reason,
          temporary ? null : reason);
      loggedFailure = reason.getClass();
      loggedNanos = now;
    }
  }

  /**
   * @param thrown may be null
   */
  void log(Level level, String message, Throwable thrown) {
    Recovery.run(cause -> logger.log(level, subject + " " + message, cause), thrown);
  }

  // --- Closing. ---

  void close() {
    if (!close(CLOSE_TIMEOUT) && Thread.currentThread() != thread) {
      log(Level.WARNING, "is still at work, and is handed over when that has ended", null);
    }
  }

  boolean close(Duration timeout) {
    closing = true;
    wake();
    if (Thread.currentThread() == thread) {
      return false;
    }
    try {
      environment.join(thread, TimeUnit.NANOSECONDS.convert(timeout));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    boolean inTime = ended;
    aborted = true;
    wake();
    return inTime;
  }
}
