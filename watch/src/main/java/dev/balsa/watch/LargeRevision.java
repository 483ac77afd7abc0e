package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.RevisionReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * The events of one revision for one watcher, which are too large to keep in memory. They make one
 * message, or several if the watcher allows fragments, or none if it filters all of them out. Each
 * message is read from the store twice: to measure it, and then in pieces.
 *
 * <p>For any one thread at a time. Reads may wait for the disk, and throw {@link MvccException}.
 */
public final class LargeRevision implements AutoCloseable {
  /** The result of {@link #measure} while there is more to measure. */
  public static final long UNMEASURED = -1;

  private static final int MEASURED_AT_ONCE_BYTES = 2 << 20;

  private final WatchHistory.Parts parts;
  private final long headerRevision;
  private final long watchId;
  private final KeyRange range;
  private final int wants;
  private final boolean readsPrevious;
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
   * @param readsPrevious false if the previous values are compacted or not wanted
   * @param sent receives the number of events in each piece
   */
  LargeRevision(
      WatchHistory.Parts parts,
      long headerRevision,
      Watcher watcher,
      boolean readsPrevious,
      int fragmentBytes,
      IntConsumer sent) {
    this.parts = parts;
    this.headerRevision = headerRevision;
    this.watchId = watcher.id;
    this.range = watcher.group.range();
    this.wants = watcher.wants;
    this.readsPrevious = readsPrevious;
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
    if (measured) {
      measured = false;
      messageBytes = 0;
    }
    long pauseAt = messageBytes + MEASURED_AT_ONCE_BYTES;
    while (messageBytes <= maxBytes && measuring.hasEvent()) {
      if (unsentEvents > 0 && messageBytes + measuring.bytes >= maxMessageBytes) {
        break;
      } else if (messageBytes >= pauseAt) {
        return UNMEASURED;
      }
      messageBytes += measuring.bytes;
      unsentEvents++;
      measuring.event = null;
    }
    measured = true;
    fragment = measuring.hasEvent();
    measuring.previous = null; // its size is enough
    return messageBytes;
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
    List<Event> events = new ArrayList<>();
    List<KeyValue> prevKvs = new ArrayList<>();
    for (long bytes = 0; bytes < maxBytes && unsentEvents > 0; unsentEvents--) {
      if (!sending.hasEvent()) {
        throw new IllegalStateException("a revision has fewer events than were measured");
      }
      events.add(sending.event);
      prevKvs.add(sending.previous);
      bytes += sending.bytes;
      sending.event = null;
      sending.previous = null;
    }
    sent.accept(events.size());
    return new EventBatch(
        events.toArray(new Event[0]),
        EventFilter.isDeferred(wants) ? prevKvs.toArray(new KeyValue[0]) : null);
  }

  /** Lets the store remove the revision. Idempotent. */
  @Override
  public void close() {
    parts.close();
  }

  /** A position in the watcher's events. */
  private final class Cursor {
    private final ArrayDeque<Event> ahead = new ArrayDeque<>();
    private long next;

    /** The event at the position; null once it has been taken. */
    Event event;

    KeyValue previous;
    int bytes;

    /** Moves to the next event if the last one has been taken; false at the end. */
    boolean hasEvent() {
      while (event == null) {
        Event candidate = ahead.poll();
        if (candidate == null && next == RevisionReader.END) {
          return false;
        } else if (candidate == null) {
          RevisionReader.Part part = parts.events(range, next);
          ahead.addAll(part.events());
          next = part.next();
        } else if (EventFilter.event(wants, candidate)) {
          previous = readsPrevious && !candidate.isCreate() ? parts.previous(candidate) : null;
          bytes = EventWire.fieldBytes(candidate, previous);
          event = candidate;
        }
      }
      return true;
    }
  }
}
