package dev.balsa.server.state.retry;

/**
 * The last write of a slot.
 *
 * @param position its number among all recorded writes, from 1
 * @param second when it was recorded, by the cache's clock
 * @param user empty without authentication
 * @param kind says what the numbers of the outcome mean
 */
public record WriteRecord(
    long position, long slot, long sequence, long second, String user, int kind, long[] outcome) {
  private static final int OVERHEAD_BYTES = 224;

  /** About what it takes of the heap. Evictions follow from this, so it is part of the format. */
  long weight() {
    return OVERHEAD_BYTES + 2L * user.length() + (long) Long.BYTES * outcome.length;
  }
}
