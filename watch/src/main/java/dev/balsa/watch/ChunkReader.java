package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.RevisionReader;
import dev.balsa.watch.EventChunk.Position;
import java.util.ArrayList;
import java.util.List;

/** Reads the chunks of a large revision from the store. For any one thread at a time. */
final class ChunkReader implements AutoCloseable {

  /** A chunk ends with its part, or with the event that reaches this size. */
  private static final int CHUNK_BYTES = 64 << 10;

  /**
   * What a watcher gets of a revision. Equal selections have equal chunks.
   *
   * @param wants see {@link EventFilter}
   * @param readsPrevious false if the previous values are compacted or not wanted
   */
  record Selection(long revision, KeyRange range, int wants, boolean readsPrevious) {
    long heapBytes() {
      return (long) range.key().length + (range.isSingle() ? 0 : range.end().length);
    }
  }

  final Selection selection;
  private final WatchHistory.Parts parts;

  /** The part in which the last chunk ended, or null. Large previous values make many of one. */
  private RevisionReader.Part unfinished;

  private long unfinishedAt;

  ChunkReader(WatchHistory.Parts parts, Selection selection) {
    this.parts = parts;
    this.selection = selection;
  }

  EventChunk read(Position position) {
    RevisionReader.Part part =
        unfinished != null && unfinishedAt == position.part()
            ? unfinished
            : parts.events(selection.range, position.part());
    List<Event> events = new ArrayList<>();
    List<KeyValue> prevKvs = new ArrayList<>();
    int at = position.event();
    for (long bytes = 0; at < part.events().size() && bytes < CHUNK_BYTES; at++) {
      Event event = part.events().get(at);
      if (EventFilter.event(selection.wants, event)) {
        KeyValue previous =
            selection.readsPrevious && !event.isCreate() ? parts.previous(event) : null;
        events.add(event);
        prevKvs.add(previous);
        bytes += EventWire.fieldBytes(event, previous);
      }
    }
    EventBatch batch =
        new EventBatch(events.toArray(new Event[0]), prevKvs.toArray(new KeyValue[0]));
    if (at < part.events().size()) {
      unfinished = part;
      unfinishedAt = position.part();
      return new EventChunk(batch, new Position(position.part(), at));
    }
    unfinished = null;
    return new EventChunk(
        batch, part.next() == RevisionReader.END ? null : new Position(part.next(), 0));
  }

  @Override
  public void close() {
    parts.close();
  }
}
