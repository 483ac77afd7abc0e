package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import java.util.IdentityHashMap;

/**
 * Adds previous values from {@link RecentHistory} to small batches, on the hub's thread. Such
 * events then leave before the answers to their writes, like those without previous values; on a
 * busy machine, the way through {@link PreviousValueReader} takes milliseconds.
 */
final class RecentPreviousValues {

  private final RecentHistory recent;

  /** The results since the last flush, which watchers share; null where a value was missing. */
  private IdentityHashMap<EventBatch, EventBatch> results = new IdentityHashMap<>();

  /** The size of the batches that were examined since the last flush. */
  private long usedBytes;

  RecentPreviousValues(RecentHistory recent) {
    this.recent = recent;
  }

  /**
   * Returns the same events with their previous values; null if those have to be read.
   *
   * @param compactRevision events up to it get no previous value
   * @param maxBytes the limit for all batches until the next flush, which bounds time and memory
   */
  EventBatch complete(EventBatch batch, long compactRevision, long maxBytes) {
    if (results.containsKey(batch) || usedBytes + batch.wireBytes() > maxBytes) {
      return results.get(batch);
    }
    EventBatch found = lookUp(batch, compactRevision);
    usedBytes += (found == null ? batch : found).wireBytes();
    EventBatch result = usedBytes > maxBytes ? null : found;
    results.put(batch, result);
    return result;
  }

  private EventBatch lookUp(EventBatch batch, long compactRevision) {
    Event[] events = batch.events().toArray(new Event[0]);
    KeyValue[] previous = new KeyValue[events.length];
    for (int i = 0; i < events.length; i++) {
      if (!events[i].isCreate() && events[i].revision() > compactRevision) {
        previous[i] = recent.replacedBy(events[i]);
        if (previous[i] == null) {
          return null;
        }
      }
    }
    return new EventBatch(events, previous);
  }

  /** Drops the results, because their messages have been passed on. */
  void flushed() {
    if (!results.isEmpty()) {
      results = new IdentityHashMap<>(); // clearing takes as long as the table was ever large
      usedBytes = 0;
    }
  }
}
