package dev.balsa.server.api.wire;

import dev.balsa.watch.EventBatch;
import dev.balsa.watch.LargeRevision;
import java.util.function.Consumer;

/** The next {@code WatchResponse} of a {@link LargeRevision}, which its owner closes. */
public final class LargeWatchResponse implements PiecewiseMessage {
  private final byte[] headerField;
  private final LargeRevision revision;

  /** The fields before the events; null until they are measured, and once they are sent. */
  private WireMessage head;

  /** Null if only the size matters. */
  private Consumer<WireMessage> observer;

  /**
   * @param headerField as {@link ResponseHeaderBytes#field} makes it
   */
  public LargeWatchResponse(byte[] headerField, LargeRevision revision) {
    this.headerField = headerField;
    this.revision = revision;
  }

  @Override
  public void showFields(Consumer<WireMessage> observer) {
    this.observer = observer;
  }

  /** Returns 0 if the watcher filters all events out. */
  @Override
  public long measure(long maxBytes) {
    Consumer<EventBatch> events =
        observer == null
            ? null
            : batch -> observer.accept(new WireMessage.Encoded(null, batch.wire()));
    long bytes = PinnedReads.repeatable(() -> revision.measure(maxBytes, events));
    if (bytes == LargeRevision.UNMEASURED) {
      return UNMEASURED;
    }
    head = new WatchResponseMessage(headerField, revision.message(EventBatch.EMPTY));
    if (observer != null) {
      observer.accept(head);
    }
    return bytes == 0 ? 0 : head.size() + bytes;
  }

  @Override
  public WireMessage next() {
    WireMessage first = head;
    head = null;
    return first != null
        ? first
        : new WireMessage.Encoded(
            null, PinnedReads.repeatable(() -> revision.read(PIECE_BYTES)).wire());
  }

  @Override
  public long entries() {
    return 2 * revision.unreadEvents();
  }

  @Override
  public void close() {
    // The next fragment needs the revision, too.
  }
}
