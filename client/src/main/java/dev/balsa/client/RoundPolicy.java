package dev.balsa.client;

/**
 * Decides how many updates of a key share a round, and when one gives up. The rounds of a key use
 * it one after the other.
 *
 * <p>A round loses to every write that comes while its functions run. So if they take longer than
 * the request, a round that has lost is halved. Otherwise a smaller one would lose just as often.
 */
final class RoundPolicy {

  private static final int MAX_UPDATES = 256;

  private int limit = MAX_UPDATES;
  private long wonNanos;

  RoundPolicy(long nowNanos) {
    wonNanos = nowNanos;
  }

  int limit() {
    return limit;
  }

  void won(long nowNanos) {
    wonNanos = nowNanos;
    limit = Math.min(MAX_UPDATES, limit + limit / 8 + 1);
  }

  void lost(int updates, long functionsNanos, long requestNanos) {
    if (functionsNanos > requestNanos) {
      limit = Math.max(1, updates / 2);
    }
  }

  /** Returns for how long an update has waited while every round has lost. */
  long losingNanos(long sinceNanos, long nowNanos) {
    return Math.min(nowNanos - sinceNanos, nowNanos - wonNanos);
  }
}
