package dev.balsa.mvcc;

/**
 * Collects the versions that a list reads from one leaf of the key index: from the {@link
 * ValueRing} if they are there, adjacent ones with one read, and otherwise from the backend. Not
 * thread-safe.
 */
final class LeafVersions {

  /**
   * If a leaf needs more reads than this, all its versions are written to the ring again, next to
   * each other.
   */
  private static final int MAX_READS = 4;

  /** Versions are collected up to about this length. */
  private static final int MAX_BYTES = 1 << 20;

  private final StoredValues values;
  private final ValueRing ring;
  private final ListParts parts;

  private final byte[][] keys = new byte[IndexNode.MAX_KEYS][];
  private final KeyHistory[] histories = new KeyHistory[IndexNode.MAX_KEYS];
  private final int[] positions = new int[IndexNode.MAX_KEYS];

  /** Location of a version in the ring; 0 if it was read from the backend. */
  private final long[] places = new long[IndexNode.MAX_KEYS];

  private final KeyValue[] read = new KeyValue[IndexNode.MAX_KEYS];
  private final int[] lengths = new int[IndexNode.MAX_KEYS];

  /** End offset of each framed version. */
  private final int[] ends = new int[IndexNode.MAX_KEYS];

  private int count;

  LeafVersions(StoredValues values, ListParts parts) {
    this.values = values;
    this.ring = values.ring();
    this.parts = parts;
  }

  /** Adds a version of the next key. */
  void add(byte[] key, KeyHistory history, int position) {
    long place = ring.locationOf(history, position);
    KeyValue kv =
        place == 0 ? values.value(key, history.main(position), history.sub(position)) : null;
    int length = kv == null ? ValueRing.lengthAt(place) : kv.wire().length;
    if (length > ValueRing.MAX_LENGTH) {
      end();
      parts.add(kv);
      return;
    }
    if (bytes() > MAX_BYTES) {
      end();
    }
    keys[count] = key;
    histories[count] = history;
    positions[count] = position;
    places[count] = place;
    read[count] = kv;
    lengths[count] = length;
    ends[count] = bytes() + ListParts.framedSize(length);
    count++;
  }

  private int bytes() {
    return count == 0 ? 0 : ends[count - 1];
  }

  /** Adds the collected versions to the list. */
  void end() {
    if (count == 0) {
      return;
    }
    byte[] framed = new byte[bytes()];
    int reads = 0;
    for (int i = 0; i < count; ) {
      if (read[i] == null) {
        i = fetch(framed, i);
        reads++;
      } else {
        ListParts.putFramed(framed, begin(i), read[i].wire());
        i++;
      }
    }
    parts.add(framed, 0, framed.length);
    keep(framed, reads > MAX_READS);
    count = 0;
  }

  private int begin(int i) {
    return i == 0 ? 0 : ends[i - 1];
  }

  /**
   * Reads a version and those directly after it from the ring; returns the position of the first
   * version that was not read.
   */
  private int fetch(byte[] framed, int from) {
    int to = from + 1;
    while (to < count && read[to] == null && ValueRing.follows(places[to - 1], places[to])) {
      to++;
    }
    if (!ring.readFramed(places, from, to, framed, begin(from))) {
      for (int i = from; i < to; i++) {
        KeyHistory history = histories[i];
        read[i] = values.value(keys[i], history.main(positions[i]), history.sub(positions[i]));
        ListParts.putFramed(framed, begin(i), read[i].wire());
      }
    }
    return to;
  }

  /** Writes versions that are missing in the ring to it; if the leaf is scattered, all of them. */
  private void keep(byte[] framed, boolean isScattered) {
    int from = 0;
    for (int i = 0; i <= count; i++) {
      if (i == count || !isToBeKept(i, isScattered)) {
        ring.cache(histories, positions, lengths, ends, from, i, framed);
        from = i + 1;
      }
    }
  }

  private boolean isToBeKept(int i, boolean isScattered) {
    return read[i] == null ? isScattered : ring.shouldCache(histories[i], positions[i], lengths[i]);
  }
}
