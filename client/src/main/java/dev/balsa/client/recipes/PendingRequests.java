package dev.balsa.client.recipes;

import dev.balsa.client.Reply;
import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests of a worker's session. Their outcomes are handled on the worker's thread, so its
 * state needs no lock. Not thread-safe.
 */
final class PendingRequests {

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Request<T>(CompletableFuture<T> reply, Consumer<T> onResult, Runnable retry) {}

  private record Retry(long atNanos, Runnable action) {}

  private final ClientEnvironment environment;
  private final Wakeup wakeup;
  private final RecipeReporter reporter;
  private final List<Request<?>> requests = new ArrayList<>();
  private final List<Retry> retries = new ArrayList<>();

  PendingRequests(ClientEnvironment environment, Wakeup wakeup, RecipeReporter reporter) {
    this.environment = environment;
    this.wakeup = wakeup;
    this.reporter = reporter;
  }

  /** Sends a request until it succeeds. */
  <T> void repeat(Supplier<Reply<T>> send, Consumer<T> onResult) {
    add(send.get(), onResult, () -> repeat(send, onResult));
  }

  /**
   * Adds a request that has been sent.
   *
   * @param retry runs after a failure has been reported, and a pause
   */
  <T> void add(CompletableFuture<T> reply, Consumer<T> onResult, Runnable retry) {
    requests.add(new Request<>(reply, onResult, retry));
    wakeup.wakeAfter(reply);
  }

  /** Reports a failure, and runs an action after a pause. */
  void failed(Throwable reason, Runnable retry) {
    reporter.failed(reason);
    retries.add(new Retry(environment.nanoTime() + PAUSE_NANOS, retry));
  }

  boolean isRetrying() {
    return !retries.isEmpty();
  }

  /** Handles what has ended or become due. */
  void poll() {
    while (!retries.isEmpty() && nanosUntilRetry() <= 0) {
      retries.removeFirst().action().run();
    }
    for (int i = 0; i < requests.size(); ) {
      if (requests.get(i).reply().isDone()) {
        handle(requests.remove(i));
      } else {
        i++;
      }
    }
  }

  long nanosUntilRetry() {
    return retries.isEmpty()
        ? Long.MAX_VALUE
        : retries.getFirst().atNanos() - environment.nanoTime();
  }

  private <T> void handle(Request<T> request) {
    T result;
    try {
      result = request.reply().join();
    } catch (CompletionException e) {
      failed(e, request.retry());
      return;
    }
    request.onResult().accept(result);
  }
}
