package dev.balsa.watch;

import java.nio.ByteBuffer;

/**
 * Consecutive events of a large revision, perhaps none, in wire format. As objects, small events
 * would take several times the memory. Immutable.
 */
final class EventChunk {

  /** Where a chunk begins: at an event of one of the store's parts. */
  record Position(long part, int event) {
    static final Position FIRST = new Position(0, 0);
  }

  /** Null after the last chunk. */
  final Position next;

  private final byte[] wire;

  /** Where each event begins, and where the last one ends. */
  private final int[] offsets;

  EventChunk(EventBatch events, Position next) {
    this.next = next;
    wire = events.wire();
    offsets = new int[events.size() + 1];
    for (int i = 0; i < events.size(); i++) {
      offsets[i + 1] = offsets[i] + events.wireBytes(i);
    }
  }

  int size() {
    return offsets.length - 1;
  }

  int wireBytes(int event) {
    return offsets[event + 1] - offsets[event];
  }

  /** The events from {@code from}, inclusive, to {@code to}, exclusive. */
  ByteBuffer slice(int from, int to) {
    return ByteBuffer.wrap(wire, offsets[from], offsets[to] - offsets[from]);
  }

  long heapBytes() {
    return wire.length + (long) Integer.BYTES * offsets.length;
  }
}
