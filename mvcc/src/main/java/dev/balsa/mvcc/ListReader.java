package dev.balsa.mvcc;

/**
 * Reads one plain list: the keys of an interval in key order, in wire format. Iterates over the
 * leaves of the key index. If a leaf has not changed since the requested revision and is read
 * repeatedly, its versions are cached in one piece; otherwise they are read one by one.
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
    index.ascendLeaves(op.range(), this::visit);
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
    boolean hasMore = gather(leaf, from, to);
    long bytes = parts.bytes();
    versions.end();
    if (parts.bytes() - bytes > leaves.maxLeafBytes()) {
      leaves.tooLarge(leaf);
    }
    return hasMore;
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

  private boolean gather(IndexLeaf leaf, byte[] from, byte[] to) {
    for (IndexEntry entry : leaf.entries(from, to)) {
      int position = entry.history().visible(at);
      if (position >= 0) {
        if (keys == limit) {
          next = entry.key();
          return false;
        }
        versions.add(entry, position);
        keys++;
      }
    }
    return true;
  }
}
