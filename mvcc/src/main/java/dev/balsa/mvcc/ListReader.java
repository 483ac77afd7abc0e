package dev.balsa.mvcc;

import java.util.List;

/**
 * Reads one page of a plain list: the keys of an interval in key order, in wire format. Visits the
 * leaves of the key index. If a leaf has not changed since the requested revision and is read
 * repeatedly, its versions are cached in one piece; otherwise they are collected for this list.
 */
final class ListReader {

  private final long at;
  private final long limit;
  private final StoredValues values;
  private final LeafVersionCache leaves;
  private final ListParts parts;

  /** Null until a leaf is not cached. */
  private LeafVersions versions;

  private long keys;
  private byte[] next;

  /**
   * @param at the revision to read, which must exist and not be removed
   */
  ListReader(long at, long limit, StoredValues values, ListParts parts) {
    this.at = at;
    this.limit = limit;
    this.values = values;
    this.leaves = values.listed();
    this.parts = parts;
  }

  /** The number of keys in the page. */
  long keys() {
    return keys;
  }

  /** The first key after the page; null if there is none. */
  byte[] next() {
    return next;
  }

  boolean visit(IndexLeaf leaf, byte[] from, byte[] to) {
    long room = parts.room() > 0 ? limit - keys : 0;
    CachedLeafVersions ready = leaves.of(leaf, at, values);
    if (ready != null) {
      return take(ready, from, to, room);
    }
    if (versions == null) {
      versions = new LeafVersions(values, parts);
    }
    List<IndexEntry> existing = leaf.entries(from, to);
    existing.removeIf(entry -> entry.history().visible(at) < 0);
    long bytes = parts.bytes();
    int taken = versions.add(existing.subList(0, (int) Math.min(existing.size(), room)), at);
    if (parts.bytes() - bytes > leaves.maxLeafBytes()) {
      leaves.tooLarge(leaf);
    }
    keys += taken;
    next = taken < existing.size() ? existing.get(taken).key() : null;
    return next == null;
  }

  private boolean take(CachedLeafVersions ready, byte[] from, byte[] to, long room) {
    int first = from == null ? 0 : ready.countBelow(from);
    int end = to == null ? ready.count() : ready.countBelow(to);
    if (end - first > room) {
      end = first + (int) room;
      next = ready.key(end);
    }
    ready.addTo(parts, first, end);
    keys += end - first;
    return next == null;
  }
}
