package dev.balsa.client.recipes;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.TestControl;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the application how a job, group or worker fares: in the log, and through {@link #ready}.
 * One thread reports successes and failures; any thread may log.
 */
final class RecipeReporter {

  static final long SLOW_CALL_SECONDS = 30;

  private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final ClientEnvironment environment;
  private final TestControl tests;
  private final System.Logger logger;
  private final String subject;
  private final BooleanSupplier isClosing;
  private final Consumer<Throwable> report = this::report;

  private volatile CompletableFuture<Void> ready = new CompletableFuture<>();
  private Class<?> loggedFailure;
  private long loggedNanos;

  /**
   * @param subject begins each message, such as "job invoices"
   * @param isClosing whether failures are of no interest any more
   */
  RecipeReporter(BalsaClient client, Class<?> recipe, String subject, BooleanSupplier isClosing) {
    environment = ClientEnvironment.of(client);
    tests = TestControl.of(client);
    this.subject = subject;
    this.isClosing = isClosing;
    logger = System.getLogger(recipe.getName());
  }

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
   * Logs a warning unless a call ends in time.
   *
   * @param warning asked after each interval, on another thread; empty if the delay does no harm
   *     yet
   */
  void warnIfSlow(BooleanSupplier hasEnded, Supplier<Optional<String>> warning) {
    environment.runLater(
        TimeUnit.SECONDS.toNanos(SLOW_CALL_SECONDS),
        () -> {
          if (!hasEnded.getAsBoolean()) {
            warning
                .get()
                .ifPresentOrElse(
                    message -> log(Level.WARNING, message, null),
                    () -> warnIfSlow(hasEnded, warning));
          }
        });
  }

  /** Runs a step, and reports what it throws. Returns whether it has completed. */
  boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (Throwable thrown) {
      failed(thrown);
      return false;
    }
  }

  void succeeded() {
    ready.complete(null);
  }

  /** Reports a failure after which the caller tries again. Never throws. */
  void failed(Throwable reason) {
    Recovery.run(report, reason);
  }

  /** Fails {@link #ready} for a reason that is logged elsewhere. */
  void notReady(Throwable reason) {
    if (!isClosing.getAsBoolean()) {
      CompletableFuture<Void> attempt = ready;
      ready = new CompletableFuture<>();
      attempt.completeExceptionally(reason);
    }
  }

  private void report(Throwable thrown) {
    if (isClosing.getAsBoolean()) {
      return;
    }
    Throwable reason =
        thrown instanceof CompletionException && thrown.getCause() != null
            ? thrown.getCause()
            : thrown;
    notReady(reason);
    long now = environment.nanoTime();
    if (reason.getClass() != loggedFailure || now - loggedNanos > LOG_INTERVAL_NANOS) {
      String message = "cannot proceed and keeps trying: " + reason;
      if (reason instanceof LeaseLostException || ServerError.LEASE_NOT_FOUND.is(reason)) {
        logLoss(Level.WARNING, message, null);
      } else if (isTemporary(reason)) {
        log(Level.WARNING, message, null);
      } else {
        log(Level.ERROR, message, reason);
      }
      loggedFailure = reason.getClass();
      loggedNanos = now;
    }
  }

  private static boolean isTemporary(Throwable reason) {
    return reason instanceof BalsaException
        && !(reason instanceof NotAllowedException || reason instanceof InvalidRequestException);
  }

  /**
   * Whether an outage or a lost lease explains what a task has thrown, so that its stack trace
   * would tell nothing. False for null.
   */
  static boolean isExpected(Throwable thrown) {
    return thrown != null && (isInterrupt(thrown) || isTemporary(thrown));
  }

  /** Returns the text that is stored for an error of the application. */
  static String describe(Throwable thrown) {
    try {
      Throwable cause = thrown.getCause();
      return thrown + (cause == null ? "" : "; caused by " + cause);
    } catch (RuntimeException inItsOwnMethods) {
      return thrown.getClass().getName();
    }
  }

  static boolean isInterrupt(Throwable thrown) {
    return thrown instanceof InterruptedException
        || thrown.getCause() instanceof InterruptedException;
  }

  /** Fails {@link #ready} for good. */
  void closed() {
    var closed = new IllegalStateException(subject + " is closed");
    ready.completeExceptionally(closed);
    ready = CompletableFuture.failedFuture(closed);
  }

  /** Logs a lost lease or key, or what follows from it. A test may cause that on purpose. */
  void logLoss(Level level, String message, Throwable thrown) {
    log(tests.levelOfLoss(level), message, thrown);
  }

  /**
   * @param thrown may be null
   */
  void log(Level level, String message, Throwable thrown) {
    Recovery.run(cause -> logger.log(level, subject + " " + message, cause), thrown);
  }
}
