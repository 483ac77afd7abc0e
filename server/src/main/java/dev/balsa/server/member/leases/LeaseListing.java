package dev.balsa.server.member.leases;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * All leases at one moment, unsorted: there may be a million, and the apply thread must not spend
 * its time on sorting them.
 *
 * @param ids in any order; not to be changed
 * @param deadlinesNanos when each expires, {@link Long#MAX_VALUE} if unknown; not to be changed
 * @param ttlSeconds the time that each was granted; not to be changed
 */
record LeaseListing(long[] ids, long[] deadlinesNanos, long[] ttlSeconds) {

  /** How far {@link #expiring} looks ahead. */
  private static final int FORECAST_SECONDS = 60;

  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private record Deadline(long id, long nanos) {}

  /** The ids, those that expire first in front. */
  List<Long> inOrder() {
    List<Deadline> sorted = new ArrayList<>(ids.length);
    for (int i = 0; i < ids.length; i++) {
      sorted.add(new Deadline(ids[i], deadlinesNanos[i]));
    }
    sorted.sort(Comparator.comparingLong(Deadline::nanos).thenComparingLong(Deadline::id));
    return sorted.stream().map(Deadline::id).toList();
  }

  /**
   * How many leases will expire in each of the next seconds because their owners missed a renewal.
   * Clients renew after a third of the time, so a lease with less than half of its time left has
   * missed one.
   */
  int[] expiring(long nowNanos) {
    int[] expiring = new int[FORECAST_SECONDS];
    for (int i = 0; i < deadlinesNanos.length; i++) {
      long leftNanos = Math.max(0, deadlinesNanos[i] - nowNanos);
      long second = leftNanos / NANOS_PER_SECOND;
      if (deadlinesNanos[i] != Long.MAX_VALUE
          && second < FORECAST_SECONDS
          && leftNanos < ttlSeconds[i] * NANOS_PER_SECOND / 2) {
        expiring[(int) second]++;
      }
    }
    return expiring;
  }
}
