package dev.balsa.spring.scheduling;

import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.WorkQueue;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Lets the gauges of a queue share one request in each scrape. Micrometer does not say when a
 * scrape begins, so a sample serves each gauge once. At most one request is under way. Thread-safe.
 */
final class QueueSampler {

  private static final System.Logger LOG = System.getLogger(RecipeMetrics.class.getName());

  private static final long MAX_WAIT_MILLIS = 1_000;

  /** Matters only if the gauges are read one by one, as in {@code /actuator/metrics}. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final WorkQueue<?> queue;

  // Guarded by this.
  private final Set<Object> served = new HashSet<>();
  private CompletableFuture<Optional<QueueStatus>> request;
  private CompletableFuture<Optional<QueueStatus>> sample;
  private long sampledNanos;

  private volatile boolean failing;

  QueueSampler(WorkQueue<?> queue) {
    this.queue = queue;
  }

  /** Returns the function of a gauge, which gives NaN unless the store answers in time. */
  Supplier<Number> gauge(ToDoubleFunction<QueueStatus> reading) {
    return () -> sampleFor(reading).join().map(reading::applyAsDouble).orElse(Double.NaN);
  }

  private synchronized CompletableFuture<Optional<QueueStatus>> sampleFor(Object gauge) {
    long now = System.nanoTime();
    if (request == null
        || (request.isDone() && (served.contains(gauge) || now - sampledNanos > MAX_AGE_NANOS))) {
      // After a failure, nothing waits, or the waits of all queues would add up in every scrape.
      long waitMillis = failing ? 0 : MAX_WAIT_MILLIS;
      request = CompletableFuture.supplyAsync(this::read, Thread::startVirtualThread);
      sample =
          request.copy().completeOnTimeout(Optional.empty(), waitMillis, TimeUnit.MILLISECONDS);
      sampledNanos = now;
      served.clear();
    }
    served.add(gauge);
    return sample;
  }

  private Optional<QueueStatus> read() {
    try {
      QueueStatus status = queue.status();
      failing = false;
      return Optional.of(status);
    } catch (RuntimeException e) {
      if (!failing) {
        LOG.log(Level.WARNING, "the gauges of the queue " + queue.name() + " have no value: " + e);
      }
      failing = true;
      return Optional.empty();
    }
  }
}
