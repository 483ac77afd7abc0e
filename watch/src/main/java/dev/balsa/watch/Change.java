package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;

/**
 * All events of one main revision. Watchers share the previous values, which are read once, and the
 * batches of all events, which are built once.
 */
final class Change {

  /** Approximate heap size of an event's objects without its bytes. */
  static final int EVENT_OVERHEAD_BYTES = 160;

  private static final Object NOTHING = new Object();

  final long revision;
  final Event[] events;

  /** The sum of {@link Event#heapBytes}. */
  final long heapBytes;

  /** Per event: null if not read yet, NOTHING if there is none, otherwise the previous KeyValue. */
  private Object[] previous;

  /** Batches of the whole change by {@link EventFilter} options, each built on first use. */
  private EventBatch[] whole;

  /** Whether the shared batches were built after the previous revision had been compacted. */
  private boolean wholeIsCompacted;

  Change(long revision, Event[] events) {
    this.revision = revision;
    this.events = events;
    long bytes = 0;
    for (Event event : events) {
      bytes += event.heapBytes();
    }
    this.heapBytes = bytes;
  }

  /**
   * Returns the previous value of the key of event {@code i}; null if there was none or it has been
   * compacted.
   */
  KeyValue previous(int i, WatchHistory history) {
    if (isBeforeCompacted(history)) {
      return null; // even if it was read before the compaction, watchers must not get it afterwards
    }
    if (previous == null) {
      previous = new Object[events.length];
    }
    if (previous[i] == null) {
      KeyValue read = events[i].isCreate() ? null : history.previousUnlessRemoved(events[i]);
      previous[i] = read == null ? NOTHING : read;
    }
    return previous[i] == NOTHING ? null : (KeyValue) previous[i];
  }

  /**
   * Returns all events that a watcher with these options wants, as a batch shared by all such
   * watchers.
   */
  EventBatch whole(int wants, WatchHistory history) {
    if (!wholeIsCompacted && isBeforeCompacted(history)) {
      wholeIsCompacted = true;
      whole = null; // the batches may contain previous values
    }
    if (whole == null) {
      whole = new EventBatch[EventFilter.KINDS];
    }
    if (whole[wants] == null) {
      BatchBuilder builder = new BatchBuilder();
      builder.start(wants, history, 1, Long.MAX_VALUE);
      for (int i = 0; i < events.length; i++) {
        builder.add(this, i);
      }
      whole[wants] = builder.build();
    }
    return whole[wants];
  }

  private boolean isBeforeCompacted(WatchHistory history) {
    return revision - 1 < history.compactRevision();
  }

  /** Drops the shared batches, when it is no longer likely that many watchers need them. */
  void dropBatches() {
    whole = null;
  }
}
