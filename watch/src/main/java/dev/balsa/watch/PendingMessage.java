package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import java.util.List;

/**
 * A message in a {@link PreviousValueQueue}.
 *
 * @param watcher the watcher whose previous values it lacks; null if it is complete, and only waits
 *     for earlier messages
 * @param compactRevision that of the store when the message was queued. A later compaction must not
 *     take previous values from a watcher that was not behind
 * @param largeRevision the revision whose events it stands for, which are read when the transport
 *     takes them; 0 if the message has its events
 */
record PendingMessage(
    WatchMessage message, Watcher watcher, long compactRevision, long largeRevision) {

  /** Approximate heap size of the objects of a message, and of those of an event. */
  private static final int OVERHEAD_BYTES = 128;

  PendingMessage(WatchMessage message, Watcher watcher, long compactRevision) {
    this(message, watcher, compactRevision, 0);
  }

  boolean isLarge() {
    return largeRevision != 0;
  }

  /** What remains from event {@code first} on, whose revision has turned out to be large. */
  List<PendingMessage> largeFrom(int first) {
    List<Event> events = message.events();
    long revision = events.get(first).revision();
    PendingMessage large =
        new PendingMessage(with(EventBatch.EMPTY), watcher, compactRevision, revision);
    int end = first;
    while (end < events.size() && events.get(end).revision() == revision) {
      end++;
    }
    return end == events.size() ? List.of(large) : List.of(large, from(end));
  }

  static long bytes(WatchMessage message) {
    return message.batch().wireBytes() + OVERHEAD_BYTES * (1L + message.batch().size());
  }

  /** The same message without the events before {@code first}. */
  PendingMessage from(int first) {
    EventBatch rest = message.batch().slice(first, message.batch().size());
    return new PendingMessage(with(rest), watcher, compactRevision);
  }

  WatchMessage with(EventBatch events) {
    return WatchMessage.events(message.revision(), message.watchId(), false, events);
  }
}
