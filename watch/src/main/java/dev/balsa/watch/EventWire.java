package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.ProtoEncoding;
import java.nio.ByteBuffer;

/**
 * Encodes an event as a field of {@code WatchResponse}.
 *
 * <pre>
 *  5a  LEN  | event without prev_kv ... | 1a  LEN  kv bytes |
 *  field 11   mvccpb.Event, made by mvcc   field 3: prev_kv, only if requested and known
 * </pre>
 */
final class EventWire {

  private static final int EVENTS_TAG = (11 << 3) | 2;
  private static final int TYPE_TAG = 1 << 3;
  private static final int PREV_KV_TAG = (3 << 3) | 2;

  private EventWire() {}

  static int fieldBytes(Event event, KeyValue prevKv) {
    int body = bodyBytes(event, prevKv);
    return 1 + ProtoEncoding.varintSize(body) + body;
  }

  static int write(Event event, KeyValue prevKv, byte[] to, int start) {
    int at = writeHead(EVENTS_TAG, bodyBytes(event, prevKv), to, start);
    at = copy(event.wire(), to, at);
    if (prevKv != null) {
      byte[] previous = prevKv.wire();
      at = copy(previous, to, writeHead(PREV_KV_TAG, previous.length, to, at));
    }
    return at;
  }

  /** Decodes what {@link #write} has made of this many events. */
  static EventBatch read(byte[] wire, int size, boolean hasPrevKvs) {
    Event[] events = new Event[size];
    KeyValue[] prevKvs = new KeyValue[size];
    ByteBuffer in = ByteBuffer.wrap(wire);
    for (int i = 0; i < size; i++) {
      int end = readHead(in) + in.position();
      boolean deletes = in.get(in.position()) == TYPE_TAG && readHead(in) != 0;
      KeyValue kv = readKeyValue(in);
      events[i] = deletes ? Event.delete(kv.key(), kv.modRevision(), null) : Event.put(kv, null);
      prevKvs[i] = in.position() < end ? readKeyValue(in) : null;
    }
    return new EventBatch(events, hasPrevKvs ? prevKvs : null);
  }

  private static KeyValue readKeyValue(ByteBuffer in) {
    byte[] bytes = new byte[readHead(in)];
    in.get(bytes);
    return KeyValue.parse(bytes);
  }

  /** Skips a tag, and returns the varint after it. */
  private static int readHead(ByteBuffer in) {
    in.get();
    int value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private static int bodyBytes(Event event, KeyValue prevKv) {
    int bytes = event.wire().length;
    if (prevKv != null) {
      int previous = prevKv.wire().length;
      bytes += 1 + ProtoEncoding.varintSize(previous) + previous;
    }
    return bytes;
  }

  private static int writeHead(int tag, int length, byte[] to, int start) {
    to[start] = (byte) tag;
    return ProtoEncoding.putVarint(to, start + 1, length);
  }

  private static int copy(byte[] from, byte[] to, int at) {
    System.arraycopy(from, 0, to, at, from.length);
    return at + from.length;
  }
}
