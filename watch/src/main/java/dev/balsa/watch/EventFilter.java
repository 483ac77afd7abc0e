package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import java.util.Set;

/**
 * The event options of a watcher (filters and previous value), encoded as a bit set. Watchers with
 * equal options share batches.
 */
final class EventFilter {

  /** The number of different bit sets. */
  static final int KINDS = 12;

  private static final int NO_PUT = 1;
  private static final int NO_DELETE = 2;
  private static final int PREV_KV = 4;

  /** Instead of PREV_KV, if the values are added later, by a {@link PreviousValueRead}. */
  private static final int DEFERRED_PREV_KV = 8;

  private EventFilter() {}

  static int of(Set<WatchRequest.Filter> filters, boolean prevKv) {
    return (filters.contains(WatchRequest.Filter.NO_PUT) ? NO_PUT : 0)
        | (filters.contains(WatchRequest.Filter.NO_DELETE) ? NO_DELETE : 0)
        | (prevKv ? PREV_KV : 0);
  }

  static boolean event(int wants, Event event) {
    return (wants & (event.type() == Event.Type.PUT ? NO_PUT : NO_DELETE)) == 0;
  }

  static boolean prevKv(int wants) {
    return (wants & PREV_KV) != 0;
  }

  static int deferred(int wants) {
    return prevKv(wants) ? wants - PREV_KV + DEFERRED_PREV_KV : wants;
  }

  static boolean isDeferred(int wants) {
    return (wants & DEFERRED_PREV_KV) != 0;
  }
}
