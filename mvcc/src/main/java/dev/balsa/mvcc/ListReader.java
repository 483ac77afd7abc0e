package dev.balsa.mvcc;

import java.util.List;

/**
 * Reads one plain list: the keys of an interval in key order, in wire format. Iterates over the
 * leaves of the key index. If a leaf has not changed since the requested revision and is read
 * repeatedly, its versions are cached in one piece; otherwise they are collected for this list.
 */
final class ListReader {

  private final IndexSnapshot index;
  private final Op.Range op;
  private final long at;
  private final StoredValues values;
  private final LeafVersionCache leaves;
  private final long limit;

  private final ListParts parts = new ListParts();

  /** Null until a leaf is not cached. */
  private LeafVersions versions;

  private long keys;

  /** The first key beyond the limit; null if there is none. */
  private byte[] next;

  /**
   * @param at the revision to read, which must exist and not be compacted
   */
  ListReader(IndexSnapshot index, Op.Range op, long at, StoredValues values) {
    this.index = index;
    this.op = op;
    this.at = at;
    this.values = values;
    this.leaves = values.listed();
    this.limit = op.limit() > 0 ? op.limit() : Long.MAX_VALUE;
  }

  EncodedRange read(long revision) {
    index.ascendLeaves(op.range(), at, this::visit);
    // A complete list is its own count.
    long count = next != null ? index.count(op.range(), at) : keys;
    return parts.end(keys, next, count, revision);
  }

  private boolean visit(IndexLeaf leaf, byte[] from, byte[] to) {
    CachedLeafVersions ready = leaves.of(leaf, at, values);
    if (ready != null) {
      return take(ready, from, to);
    }
    if (versions == null) {
      versions = new LeafVersions(values, parts);
    }
    long bytes = parts.bytes();
    versions.addAll(select(leaf, from, to), at);
    if (parts.bytes() - bytes > leaves.maxLeafBytes()) {
      leaves.tooLarge(leaf);
    }
    return next == null;
  }

  private boolean take(CachedLeafVersions ready, byte[] from, byte[] to) {
    int first = from == null ? 0 : ready.countBelow(from);
    int end = to == null ? ready.count() : ready.countBelow(to);
    if (end - first > limit - keys) {
      end = first + (int) (limit - keys);
      next = ready.key(end);
    }
    ready.addTo(parts, first, end);
    keys += end - first;
    return next == null;
  }

  /** The keys of a leaf that belong to the list. */
  private List<IndexEntry> select(IndexLeaf leaf, byte[] from, byte[] to) {
    List<IndexEntry> existing = leaf.entries(from, to);
    existing.removeIf(entry -> entry.history().visible(at) < 0);
    int taken = (int) Math.min(existing.size(), limit - keys);
    if (taken < existing.size()) {
      next = existing.get(taken).key();
    }
    keys += taken;
    return existing.subList(0, taken);
  }
}
