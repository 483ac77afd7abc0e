package dev.balsa.server.cluster.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts the open message streams from each other member to this one. Thread-safe. */
final class InboundStreams {

  private record Count(int dialled, int reverse) {}

  private final Map<Long, Count> streams = new ConcurrentHashMap<>();

  /**
   * Records that a stream has started.
   *
   * @param dialled whether the other member opened the connection
   */
  void opened(long from, boolean dialled) {
    add(from, dialled, 1);
  }

  /** Records that a stream has ended. */
  void ended(long from, boolean dialled) {
    add(from, dialled, -1);
  }

  private void add(long from, boolean dialled, int change) {
    streams.compute(
        from,
        (id, before) -> {
          Count now = before == null ? new Count(0, 0) : before;
          now =
              dialled
                  ? new Count(now.dialled + change, now.reverse)
                  : new Count(now.dialled, now.reverse + change);
          return now.dialled + now.reverse == 0 ? null : now;
        });
  }

  /** Whether that member has opened a connection to this one. */
  boolean isDialledBy(long memberId) {
    Count count = streams.get(memberId);
    return count != null && count.dialled > 0;
  }

  /** Whether that member has a message stream open, no matter which side opened the connection. */
  boolean hasOpenStream(long memberId) {
    return streams.containsKey(memberId);
  }
}
