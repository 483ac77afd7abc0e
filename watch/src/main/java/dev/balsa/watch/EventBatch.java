package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The events of one message, built once and shared by all watchers that get the same ones.
 *
 * <p>Immutable; may be read from any thread.
 */
public final class EventBatch {

  /** An empty batch, for control and progress messages. */
  public static final EventBatch EMPTY = new EventBatch(new Event[0], null);

  /** Null if the batch was made from its wire format. */
  private final Event[] events;

  /** Parallel to {@code events}; null if previous values were not requested. */
  private final KeyValue[] prevKvs;

  private final int size;
  private final boolean hasPrevKvs;
  private final int wireBytes;
  private volatile byte[] wire;
  private volatile EventBatch decoded;

  EventBatch(Event[] events, KeyValue[] prevKvs) {
    this.events = events;
    this.prevKvs = prevKvs;
    this.size = events.length;
    this.hasPrevKvs = prevKvs != null;
    int bytes = 0;
    for (int i = 0; i < events.length; i++) {
      bytes += EventWire.fieldBytes(events[i], prevKv(i));
    }
    this.wireBytes = bytes;
  }

  /** A batch that is decoded only if someone asks for its events, which a transport need not. */
  EventBatch(byte[] wire, int size, boolean hasPrevKvs) {
    this.events = null;
    this.prevKvs = null;
    this.size = size;
    this.hasPrevKvs = hasPrevKvs;
    this.wireBytes = wire.length;
    this.wire = wire;
  }

  private EventBatch decoded() {
    if (events == null && decoded == null) {
      decoded = EventWire.read(wire, size, hasPrevKvs);
    }
    return events == null ? decoded : this;
  }

  /** The events in the order they happened. Not modifiable. */
  public List<Event> events() {
    return Collections.unmodifiableList(Arrays.asList(decoded().events));
  }

  /**
   * The previous value of each key, parallel to {@link #events}, with null entries where there was
   * none or it has been compacted; null if previous values were not requested. Not modifiable.
   */
  public List<KeyValue> prevKvs() {
    return hasPrevKvs ? Collections.unmodifiableList(Arrays.asList(decoded().prevKvs)) : null;
  }

  /** Number of events. */
  public int size() {
    return size;
  }

  /** Whether there are no events. */
  public boolean isEmpty() {
    return size == 0;
  }

  /** Length of {@link #wire} in bytes, known without encoding it. */
  public int wireBytes() {
    return wireBytes;
  }

  /**
   * The events as the repeated field {@code events} of an {@code etcdserverpb.WatchResponse}: tags,
   * lengths and {@code mvccpb.Event} bytes, to be appended to the other fields. Encoded at the
   * first call and shared; callers must not modify it.
   */
  public byte[] wire() {
    byte[] made = wire;
    if (made == null) {
      made = new byte[wireBytes];
      int at = 0;
      for (int i = 0; i < events.length; i++) {
        at = EventWire.write(events[i], prevKv(i), made, at);
      }
      wire = made;
    }
    return made;
  }

  /** Returns the events from {@code from}, inclusive, to {@code to}, exclusive, as a new batch. */
  EventBatch slice(int from, int to) {
    return new EventBatch(
        Arrays.copyOfRange(decoded().events, from, to),
        hasPrevKvs ? Arrays.copyOfRange(decoded().prevKvs, from, to) : null);
  }

  /** Bytes that event {@code i} takes in {@link #wire}. */
  int wireBytes(int i) {
    return EventWire.fieldBytes(decoded().events[i], decoded().prevKv(i));
  }

  private KeyValue prevKv(int i) {
    return prevKvs == null ? null : prevKvs[i];
  }

  @Override
  public String toString() {
    return "EventBatch[" + size + " events, " + wireBytes + " bytes]";
  }
}
