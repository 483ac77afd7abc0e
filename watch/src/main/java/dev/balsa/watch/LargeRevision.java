package dev.balsa.watch;

import dev.balsa.mvcc.MvccException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The events of one revision for one watcher, which are too large to keep in memory. They make one
 * message, or several if the watcher allows fragments, or none if it filters all of them out. Each
 * message is read twice: to measure it, and then in pieces. Both reads go through a cache that all
 * watchers share.
 *
 * <p>For any one thread at a time. Reads may wait for the disk, and throw {@link MvccException}.
 */
public final class LargeRevision implements AutoCloseable {
  /** The result of {@link #measure} while there is more to measure. */
  public static final long UNMEASURED = -1;

  private static final int MEASURED_AT_ONCE_BYTES = 2 << 20;

  private final ChunkReader reader;
  private final ChunkCache cache;
  private final long headerRevision;
  private final long watchId;
  private final long maxMessageBytes;
  private final IntConsumer sent;
  private final Cursor measuring = new Cursor();
  private final Cursor sending = new Cursor();

  // Of the current message.
  private long messageBytes;
  private long unsentEvents;
  private boolean measured;
  private boolean fragment;

  /**
   * @param sent receives the number of events in each piece
   */
  LargeRevision(
      ChunkReader reader,
      ChunkCache cache,
      long headerRevision,
      Watcher watcher,
      int fragmentBytes,
      IntConsumer sent) {
    this.reader = reader;
    this.cache = cache;
    this.headerRevision = headerRevision;
    this.watchId = watcher.id;
    this.maxMessageBytes =
        watcher.fragment ? fragmentBytes - StreamOutbox.HEAD_BYTES : Long.MAX_VALUE;
    this.sent = sent;
  }

  /** The revision in the header of the messages. */
  public long headerRevision() {
    return headerRevision;
  }

  /**
   * Measures a few megabytes more of the next message. The one before must have been read.
   *
   * @param maxBytes measuring stops beyond this size, and nothing can be read then
   * @return the {@link EventBatch#wireBytes} of all its events, or {@link #UNMEASURED}
   */
  public long measure(long maxBytes) {
    return measure(maxBytes, null);
  }

  /**
   * The same, for a caller that also measures another encoding.
   *
   * @param observer receives the measured events in batches; may be null
   */
  public long measure(long maxBytes, Consumer<EventBatch> observer) {
    if (measured) {
      measured = false;
      messageBytes = 0;
    }
    long pauseAt = messageBytes + MEASURED_AT_ONCE_BYTES;
    EventChunk chunk = measuring.chunk();
    for (; chunk != null && fits(chunk, measuring.event, maxBytes); chunk = measuring.chunk()) {
      int from = measuring.event;
      int to = from;
      for (; to < chunk.size() && fits(chunk, to, maxBytes); to++) {
        messageBytes += chunk.wireBytes(to);
        unsentEvents++;
      }
      ByteBuffer slice = measuring.take(chunk, to);
      if (observer != null) {
        observer.accept(batch(List.of(slice), to - from));
      }
      if (messageBytes >= pauseAt && measuring.position != null) {
        return UNMEASURED;
      }
    }
    measured = true;
    fragment = chunk != null;
    return messageBytes;
  }

  private boolean fits(EventChunk chunk, int event, long maxBytes) {
    return messageBytes <= maxBytes
        && (unsentEvents == 0 || messageBytes + chunk.wireBytes(event) < maxMessageBytes);
  }

  /** The number of events in the measured message that have not been read. */
  public long unreadEvents() {
    return unsentEvents;
  }

  /** Whether another message follows the measured one. */
  public boolean isFragment() {
    return fragment;
  }

  /** The measured message with these events. */
  public WatchMessage message(EventBatch events) {
    return WatchMessage.events(headerRevision, watchId, fragment, events);
  }

  /** Reads the next events of the measured message, up to the one that reaches this size. */
  public EventBatch read(long maxBytes) {
    List<ByteBuffer> slices = new ArrayList<>();
    int events = 0;
    for (long bytes = 0; bytes < maxBytes && events < unsentEvents; ) {
      EventChunk chunk = sending.chunk();
      if (chunk == null) {
        throw new IllegalStateException("a revision has fewer events than were measured");
      }
      int to = sending.event;
      for (; to < chunk.size() && bytes < maxBytes && events < unsentEvents; events++) {
        bytes += chunk.wireBytes(to++);
      }
      slices.add(sending.take(chunk, to));
    }
    unsentEvents -= events;
    sent.accept(events);
    return batch(slices, events);
  }

  private EventBatch batch(List<ByteBuffer> slices, int events) {
    ByteBuffer wire = ByteBuffer.allocate(slices.stream().mapToInt(ByteBuffer::remaining).sum());
    slices.forEach(wire::put);
    return new EventBatch(wire.array(), events, EventFilter.isDeferred(reader.selection.wants()));
  }

  /** Lets the store remove the revision. Idempotent. */
  @Override
  public void close() {
    reader.close();
  }

  /** A position in the watcher's events. It keeps no chunk, so a stalled client keeps none. */
  private final class Cursor {
    /** Of the chunk; null at the end. */
    EventChunk.Position position = EventChunk.Position.FIRST;

    /** The index of the next event in that chunk. */
    int event;

    /** The chunk with the next event; null at the end. */
    EventChunk chunk() {
      while (position != null) {
        EventChunk chunk = cache.get(reader, position);
        if (chunk.size() > 0) {
          return chunk;
        }
        position = chunk.next;
      }
      return null;
    }

    /** Moves to an index in that chunk, and returns the events on the way. */
    ByteBuffer take(EventChunk chunk, int to) {
      ByteBuffer slice = chunk.slice(event, to);
      event = to;
      if (to == chunk.size()) {
        position = chunk.next;
        event = 0;
      }
      return slice;
    }
  }
}
