package dev.balsa.client.recipes;

import dev.balsa.client.SharedMap;
import java.time.Duration;
import java.util.Random;

/** What a {@link Worker.Builder} has collected. */
record WorkerSettings<V>(
    TaskStore store,
    SharedMap<V> values,
    Worker.Handler<V> handler,
    int concurrency,
    int attempts,
    Duration firstDelay,
    Duration maxDelay,
    Duration ttl,
    String instance,
    ClassLoader contextLoader) {

  /** Varies, so that tasks which have failed together are not repeated together. */
  long delayMillis(int failures, Random random) {
    double doubled = firstDelay.toMillis() * Math.pow(2, Math.min(failures - 1, Long.SIZE));
    return (long) (Math.min(doubled, (double) maxDelay.toMillis()) * (1 - random.nextDouble() / 2));
  }
}
