package dev.balsa.tools.bench.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how much later than a put's answer its event arrives on another connection. One event
 * loop reads both connections.
 */
final class EventDelays {
  private static final double NANOS_PER_MILLI = 1e6;

  /** The time of the first of the two arrivals, keyed by the time at which the put was due. */
  private final Map<Long, Long> firstArrivals = new HashMap<>();

  private final List<Double> millis = new ArrayList<>();

  void answered(long dueNanos, long arrivedNanos) {
    Long event = firstArrivals.remove(dueNanos);
    if (event == null) {
      firstArrivals.put(dueNanos, arrivedNanos);
    } else {
      millis.add((event - arrivedNanos) / NANOS_PER_MILLI);
    }
  }

  void event(long dueNanos, long arrivedNanos) {
    Long response = firstArrivals.remove(dueNanos);
    if (response == null) {
      firstArrivals.put(dueNanos, arrivedNanos);
    } else {
      millis.add((arrivedNanos - response) / NANOS_PER_MILLI);
    }
  }

  /** The delays in milliseconds, ascending; negative if the event came first. */
  List<Double> sorted() {
    return millis.stream().sorted().toList();
  }
}
