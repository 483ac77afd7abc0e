package dev.balsa.server.member.leases;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * All leases at one moment, unsorted: there may be a million, and the apply thread must not spend
 * its time on sorting them.
 *
 * @param ids in any order; not to be changed
 * @param deadlinesNanos when each expires; not to be changed
 */
record LeaseListing(long[] ids, long[] deadlinesNanos) {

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
}
