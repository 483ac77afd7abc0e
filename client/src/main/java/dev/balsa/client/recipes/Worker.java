package dev.balsa.client.recipes;

import dev.balsa.client.SharedMap;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks of a {@link WorkQueue} on this instance. It takes a task only when it can start it at
 * once, and holds it under its lease for as long as the handler needs. Its threads do not keep the
 * JVM from exiting. Close it before its client. Thread-safe.
 */
public final class Worker implements AutoCloseable {

  private final WorkerThread<?> thread;

  /**
   * The work on a task.
   *
   * @param <V> the type of the task's value
   */
  @FunctionalInterface
  public interface Handler<V> {

    /**
     * Does the work. When this returns, the task is done, so await your writes first.
     *
     * <p>The thread is interrupted if the worker loses its lease, or is closed and its grace period
     * is over. An unfinished task is then repeated, even if this returns normally. A pause of the
     * process may delay the interrupt, so write to the store with {@link TaskRun#finish} or under
     * {@link TaskRun#held}.
     *
     * @throws Exception to have the task repeated, until it has used up its attempts
     */
    void handle(TaskRun<V> task) throws Exception;
  }

  private Worker(WorkerThread<?> thread) {
    this.thread = thread;
  }

  /**
   * The settings of a worker. Give all workers of a queue the same attempts and delays: those of
   * the one that notices a failure apply. Not thread-safe.
   *
   * @param <V> the type of the tasks' values
   */
  public static final class Builder<V> {

    private static final int MAX_CONCURRENCY = 10_000;
    private static final Duration MAX_DELAY = Duration.ofDays(365);

    private final TaskStore store;
    private final SharedMap<V> values;
    private final int concurrency;
    private int attempts = 20;
    private Duration firstDelay = Duration.ofSeconds(1);
    private Duration maxDelay = RecipeRules.MAX_BACKOFF;
    private Duration ttl = RecipeRules.DEFAULT_TTL;
    private @Nullable String instance;

    Builder(TaskStore store, SharedMap<V> values, int concurrency) {
      if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
        throw new IllegalArgumentException(
            "the concurrency of a worker must be between 1 and 10,000, not " + concurrency);
      }
      this.store = store;
      this.values = values;
      this.concurrency = concurrency;
    }

    /**
     * Sets after how many attempts a task becomes a dead letter; by default 20, which take about 45
     * minutes. An attempt that a crash or a lost lease cuts short counts, because the task may be
     * what kills its process. If that was the first attempt, there is always a second.
     *
     * @throws IllegalArgumentException if the number is not positive
     */
    public Builder<V> attempts(int attempts) {
      if (attempts < 1) {
        throw new IllegalArgumentException("a task needs at least 1 attempt, not " + attempts);
      }
      this.attempts = attempts;
      return this;
    }

    /**
     * Sets the delay before a task is repeated. It doubles with each attempt, by default from 1 s
     * to 5 min. Each delay is shortened at random, by up to a half.
     *
     * @throws IllegalArgumentException unless the first is at least 1 ms and at most the longest,
     *     and that is at most a year
     */
    public Builder<V> backoff(Duration first, Duration longest) {
      if (first.compareTo(Duration.ofMillis(1)) < 0
          || first.compareTo(longest) > 0
          || longest.compareTo(MAX_DELAY) > 0) {
        throw new IllegalArgumentException(
            "the delays must lie between 1 ms and a year, the shorter one first, not %s and %s"
                .formatted(first, longest));
      }
      firstDelay = first;
      maxDelay = longest;
      return this;
    }

    /**
     * Sets how long the worker keeps its tasks after it died or lost contact; by default 10 s. It
     * does not limit the time of a task. Rounded up to whole seconds, and servers have a minimum.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public Builder<V> ttl(Duration ttl) {
      this.ttl = RecipeRules.checkTtl(ttl);
      return this;
    }

    /**
     * Sets the name of this instance in the queue's status; by default {@code PID@HOST}.
     *
     * @throws IllegalArgumentException if the name is empty, or longer than 256 bytes in UTF-8
     */
    public Builder<V> instance(String instance) {
      this.instance = TaskState.checkName("instance", RecipeRules.checkName(instance));
      return this;
    }

    /** Starts the worker, without waiting for the cluster. */
    public Worker start(Handler<V> handler) {
      RetriedFunction.refuseWrite();
      WorkerThread<V> thread =
          new WorkerThread<>(
              new WorkerSettings<>(
                  store,
                  values,
                  Objects.requireNonNull(handler, "handler"),
                  concurrency,
                  attempts,
                  firstDelay,
                  maxDelay,
                  ttl,
                  instance == null ? ClientEnvironment.of(store.client()).processName() : instance,
                  Thread.currentThread().getContextClassLoader()));
      thread.start();
      return new Worker(thread);
    }
  }

  /**
   * Completes when the worker has joined its queue. Fails with the reason if it cannot, such as an
   * outage or a missing permission. The worker then keeps trying until it is closed, and another
   * call of this method waits for the next attempt.
   */
  public CompletionStage<@Nullable Void> ready() {
    return thread.ready();
  }

  /** Stops taking tasks, without waiting. Call it on several workers before you close each. */
  public void shutdown() {
    RetriedFunction.refuseWrite();
    thread.shutdown();
  }

  /** Like {@link #close(Duration)}, with a grace period of 30 s. */
  @Override
  public void close() {
    boolean unused = close(RecipeRules.CLOSE_TIMEOUT);
  }

  /**
   * Stops taking tasks, and lets the running ones end. After the grace period, it interrupts the
   * rest, and waits up to 2 s more. Each of them is handed back as soon as its handler has ended,
   * and can start elsewhere at once; the attempt does not count. A handler that ignores the
   * interrupt keeps its task, which must not run twice at a time. An interrupt of the caller ends
   * the grace period.
   *
   * @return whether the worker has ended; false, without waiting, if its own handler calls this
   */
  public boolean close(Duration grace) {
    RetriedFunction.refuseWrite();
    return thread.close(grace);
  }
}
