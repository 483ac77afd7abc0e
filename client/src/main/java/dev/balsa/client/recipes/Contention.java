package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * The backoff of one client's {@link Stm} transactions. Thread-safe.
 *
 * <p>A pause grows with the number of the client's transactions that have conflicted on the same
 * key, so that each client has about one of them under way. Exponential backoff reaches the same
 * rate, but only by starving the clients that are farther from the leader, which lose more often. A
 * transaction that ends wakes the next, or a burst would leave the key idle while all of them
 * pause.
 */
final class Contention {

  /** How many attempts' time each rival adds to the longest pause. */
  private static final int ATTEMPTS_PER_RIVAL = 12;

  /**
   * Rivals in other clients are unknown, so a transaction also pauses after this many conflicts.
   */
  private static final int CONFLICTS_PER_PAUSE = 16;

  private static final double MAX_PAUSE_NANOS = 1e9;

  private final ClientEnvironment environment;

  /** The transactions that are being retried because of a key. Guarded by the outer monitor. */
  private static final class Rivals {
    private final Queue<CompletableFuture<Void>> pauses = new ArrayDeque<>();
    private int count;
  }

  /** Guarded by this. */
  private final Map<Bytes, Rivals> retrying = new HashMap<>();

  Contention(ClientEnvironment environment) {
    this.environment = environment;
  }

  synchronized void enter(Bytes key) {
    retrying.computeIfAbsent(key, any -> new Rivals()).count++;
  }

  void leave(Bytes key) {
    CompletableFuture<Void> next;
    synchronized (this) {
      Rivals rivals = retrying.get(key);
      next = rivals.pauses.poll();
      if (--rivals.count == 0) {
        retrying.remove(key);
      }
    }
    if (next != null) {
      next.complete(null);
    }
  }

  /**
   * Pauses a transaction that has entered, unless it has no rivals. An interrupt ends the pause,
   * and the next request reports it.
   *
   * @return whether it has paused
   */
  boolean pause(Bytes key, int conflicts, long attemptNanos) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    Rivals rivals;
    int others;
    synchronized (this) {
      rivals = retrying.get(key);
      others = Math.max(rivals.count - 1, conflicts % CONFLICTS_PER_PAUSE == 0 ? 1 : 0);
      if (others == 0) {
        return false;
      }
      rivals.pauses.add(turn);
    }
    double longest = Math.min(MAX_PAUSE_NANOS, (double) attemptNanos * ATTEMPTS_PER_RIVAL * others);
    environment.await(turn, (long) (environment.random().nextDouble() * longest));
    synchronized (this) {
      rivals.pauses.removeIf(turn::equals);
    }
    return true;
  }
}
