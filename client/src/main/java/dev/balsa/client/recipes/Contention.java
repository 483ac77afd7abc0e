package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.env.ClientEnvironment;
import java.util.HashMap;
import java.util.Map;

/**
 * The backoff of one client's {@link Stm} transactions. Thread-safe.
 *
 * <p>A pause grows with the number of the client's transactions that have conflicted on the same
 * key, so that each client has about one of them under way. Exponential backoff reaches the same
 * rate, but only by starving the clients that are farther from the leader, which lose more often.
 */
final class Contention {

  /** How many attempts' time each rival adds to the longest pause. */
  private static final int ATTEMPTS_PER_RIVAL = 12;

  /** This many conflicts count as another rival, for those in other clients. */
  private static final int CONFLICTS_PER_RIVAL = 16;

  private static final double MAX_PAUSE_NANOS = 1e9;

  private final ClientEnvironment environment;

  /** How many transactions are being retried because of each key. Guarded by this. */
  private final Map<Bytes, Integer> retrying = new HashMap<>();

  Contention(ClientEnvironment environment) {
    this.environment = environment;
  }

  synchronized void enter(Bytes key) {
    retrying.merge(key, 1, Integer::sum);
  }

  synchronized void leave(Bytes key) {
    retrying.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
  }

  private synchronized int others(Bytes key) {
    return retrying.get(key) - 1;
  }

  /**
   * Pauses a transaction that has entered, unless it has no rivals.
   *
   * @return whether it has paused
   */
  boolean pause(Bytes key, int conflicts, long attemptNanos) {
    int rivals = others(key) + conflicts / CONFLICTS_PER_RIVAL;
    if (rivals == 0) {
      return false;
    }
    double longest = Math.min(MAX_PAUSE_NANOS, (double) attemptNanos * ATTEMPTS_PER_RIVAL * rivals);
    try {
      environment.sleep((long) (environment.random().nextDouble() * longest));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next request reports it
    }
    return true;
  }
}
