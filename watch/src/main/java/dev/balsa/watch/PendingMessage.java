package dev.balsa.watch;

/**
 * A message in a {@link PreviousValueQueue}.
 *
 * @param watcher the watcher whose previous values it lacks; null if it is complete, and only waits
 *     for earlier messages
 * @param compactRevision that of the store when the message was queued. A later compaction must not
 *     take previous values from a watcher that was not behind
 */
record PendingMessage(WatchMessage message, Watcher watcher, long compactRevision) {

  /** Approximate heap size of the objects of a message, and of those of an event. */
  private static final int OVERHEAD_BYTES = 128;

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
