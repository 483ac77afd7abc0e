package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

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
  private static final int MAX_READS = 10;

  /** Versions are collected up to about this length. */
  private static final int MAX_BYTES = 1 << 20;

  /** From this length on, copying a version costs more than a part of its own in the list. */
  private static final int LARGE_BYTES = 4 << 10;

  private final StoredValues values;
  private final ValueRing ring;
  private final ListParts parts;

  private final IndexEntry[] entries = new IndexEntry[IndexNode.MAX_SIZE];
  private final int[] positions = new int[IndexNode.MAX_SIZE];

  /** Location of a version in the ring; 0 if it was read from the backend. */
  private final long[] places = new long[IndexNode.MAX_SIZE];

  private final KeyValue[] read = new KeyValue[IndexNode.MAX_SIZE];
  private final int[] lengths = new int[IndexNode.MAX_SIZE];

  /** End offset of each framed version. */
  private final int[] ends = new int[IndexNode.MAX_SIZE];

  private int count;

  /** The length of the last version from the backend; 0 before the first. */
  private int lastLength;

  LeafVersions(StoredValues values, ListParts parts) {
    this.values = values;
    this.ring = values.ring();
    this.parts = parts;
  }

  /**
   * Adds to the page the versions that these keys of one leaf have at a revision, until it is full.
   *
   * @return the number of keys that were added
   */
  int add(List<IndexEntry> existing, long revision) {
    int[] visible = new int[existing.size()];
    long[] known = new long[existing.size()];
    KeyValue[] recent = new KeyValue[existing.size()];
    List<StoredValues.Version> elsewhere = new ArrayList<>();
    for (int i = 0; i < visible.length; i++) {
      IndexEntry entry = existing.get(i);
      KeyHistory history = entry.history();
      int position = history.visible(revision);
      visible[i] = position;
      known[i] =
          parts.keeps() ? ring.locationOf(entry, position) : ValueRing.knownLength(entry, position);
      if (known[i] == 0) {
        StoredValues.Version version =
            new StoredValues.Version(entry.key(), history.main(position), history.sub(position));
        recent[i] = values.recent(version);
        if (recent[i] == null) {
          elsewhere.add(version);
        }
      }
    }
    Unread unread = new Unread(elsewhere);
    int taken = 0;
    for (; taken < visible.length && parts.room() > bytes(); taken++) {
      KeyValue kv = known[taken] != 0 || recent[taken] != null ? recent[taken] : unread.next();
      if (parts.keeps()) {
        add(existing.get(taken), visible[taken], known[taken], kv);
      } else if (kv == null) {
        parts.count((int) known[taken]);
      } else {
        parts.count(kv.wire().length);
        ring.measured(existing.get(taken), visible[taken], kv.wire().length);
      }
    }
    end();
    return taken;
  }

  /** The versions that have to come from the backend, which are read in groups. */
  private final class Unread {
    private final List<StoredValues.Version> versions;
    private Iterator<KeyValue> group = Collections.emptyIterator();
    private int next;

    Unread(List<StoredValues.Version> versions) {
      this.versions = versions;
    }

    KeyValue next() {
      if (!group.hasNext()) {
        // The first version is read alone, because its size suggests how many to read at a time.
        long room = Math.min(MAX_BYTES, parts.room() - bytes());
        long end = Math.min(versions.size(), next + 1 + (lastLength == 0 ? 0 : room / lastLength));
        group = values.stored(versions.subList(next, (int) end), room).iterator();
      }
      KeyValue kv = group.next();
      lastLength = kv.wire().length;
      next++;
      return kv;
    }
  }

  /** Collects a version, which either has a place in the ring or was read. */
  private void add(IndexEntry entry, int position, long place, KeyValue kv) {
    int length = kv == null ? ValueRing.lengthAt(place) : kv.wire().length;
    if (length > ValueRing.MAX_LENGTH || needsNoCopy(entry, position, kv)) {
      end();
      parts.add(kv);
      return;
    }
    if (bytes() > MAX_BYTES) {
      end();
    }
    entries[count] = entry;
    positions[count] = position;
    places[count] = place;
    read[count] = kv;
    lengths[count] = length;
    ends[count] = bytes() + ListParts.framedSize(length);
    count++;
  }

  /**
   * Whether a large version goes only into the list, as at its first read. One that follows
   * collected versions joins them, so that a scattered leaf is still noticed.
   */
  private boolean needsNoCopy(IndexEntry entry, int position, KeyValue kv) {
    return count == 0
        && kv != null
        && kv.wire().length >= LARGE_BYTES
        && !ring.shouldCache(entry, position, kv.wire().length);
  }

  private KeyValue stored(IndexEntry entry, int position) {
    return values.value(entry.key(), entry.history().main(position), entry.history().sub(position));
  }

  private int bytes() {
    return count == 0 ? 0 : ends[count - 1];
  }

  /** Adds the collected versions to the list. */
  private void end() {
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
        read[i] = stored(entries[i], positions[i]);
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
        ring.cache(entries, positions, lengths, ends, from, i, framed);
        from = i + 1;
      }
    }
  }

  private boolean isToBeKept(int i, boolean isScattered) {
    return read[i] == null ? isScattered : ring.shouldCache(entries[i], positions[i], lengths[i]);
  }
}
