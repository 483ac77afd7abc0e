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

  private boolean visit(IndexNode leaf, int from, int to) {
    CachedLeafVersions ready = leaves.of(leaf, at, values);
    if (ready != null) {
      return take(ready, leaf, from, to);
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

  private boolean take(CachedLeafVersions ready, IndexNode leaf, int from, int to) {
    long left = limit - keys;
    int live = ready.live(from, to);
    int end = to;
    if (live > left) {
      end = ready.behind(from, left);
      next = leaf.key(end);
    }
    ready.addTo(parts, from, end);
    keys += Math.min(live, left);
    return next == null;
  }

  private boolean gather(IndexNode leaf, int from, int to) {
    for (int i = from; i < to; i++) {
      KeyHistory history = leaf.history(i);
      int position = history.visible(at);
      if (position >= 0) {
        if (keys == limit) {
          next = leaf.key(i);
          return false;
        }
        versions.add(leaf.key(i), history, position);
        keys++;
      }
    }
    return true;
  }
}
