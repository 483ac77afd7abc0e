package dev.balsa.client.recipes;

import dev.balsa.client.env.ClientEnvironment;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The partitions whose work has failed on this instance, also those that it has given up since.
 * Used only by the group's thread.
 */
final class PartitionFailures {

  private final ClientEnvironment environment;
  private final Map<Integer, Failure> failures = new TreeMap<>();

  /**
   * How often the instance has stood by since any work succeeded. It counts for every partition,
   * because an instance that rejoins may get other ones than it had.
   */
  private int standbys;

  private long lastJoinedAt;

  /**
   * @param recovered whether the work has been running for a while since
   */
  private record Failure(int count, long retryNanos, boolean recovered) {}

  PartitionFailures(ClientEnvironment environment) {
    this.environment = environment;
  }

  /** Returns the number of failures in a row. */
  int add(int partition) {
    Failure last = failures.get(partition);
    int count = Math.max(standbys, last == null ? 0 : last.count()) + 1;
    long retryNanos = environment.nanoTime() + RecipeRules.backoff(count).toNanos();
    failures.put(partition, new Failure(count, retryNanos, false));
    return count;
  }

  /** The partition runs again, but another failure would still count as one in a row. */
  void recovered(int partition) {
    failures.computeIfPresent(
        partition, (any, last) -> new Failure(last.count(), last.retryNanos(), true));
  }

  void clear(int partition) {
    failures.remove(partition);
    standbys = 0;
  }

  /**
   * @param joinedAt identifies the membership that ends, because a request may be sent again
   */
  void standBy(long joinedAt) {
    standbys += joinedAt == lastJoinedAt ? 0 : 1;
    lastJoinedAt = joinedAt;
  }

  boolean mayStart(int partition) {
    Failure last = failures.get(partition);
    return last == null || environment.nanoTime() - last.retryNanos() >= 0;
  }

  /** The partitions that have failed more than once, and are owned or still in their backoff. */
  Set<Integer> persistent(Set<Integer> owned) {
    Set<Integer> found = new TreeSet<>();
    failures.forEach(
        (partition, last) -> {
          if (last.count() > 1
              && !last.recovered()
              && (owned.contains(partition) || !mayStart(partition))) {
            found.add(partition);
          }
        });
    return found;
  }
}
