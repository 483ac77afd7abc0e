package dev.balsa.mvcc;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * A snapshot of the key index, read without locks. It keeps every entry that the index had when it
 * was taken, and may also show later keys and entries: readers select them by revision.
 */
final class IndexSnapshot {

  /** Receives keys in order and returns whether to continue. */
  @FunctionalInterface
  interface Visitor {
    boolean visit(IndexEntry entry);
  }

  /**
   * Receives leaves in order and returns whether to continue. A bound is null if the whole leaf is
   * inside it.
   */
  @FunctionalInterface
  interface LeafVisitor {
    boolean visit(IndexLeaf leaf, byte[] from, byte[] to);
  }

  private final IndexNode root;
  private final int liveKeys;
  private final int unsettledKeys;

  /** For the apply thread. */
  IndexSnapshot(IndexNode root) {
    this.root = root;
    this.liveKeys = root.live;
    this.unsettledKeys = root.unsettled;
  }

  /** The entry of a key, or null. */
  IndexEntry find(byte[] key) {
    IndexNode node = root;
    while (node instanceof IndexBranch branch) {
      node = branch.child(branch.childFor(key));
    }
    return ((IndexLeaf) node).find(key);
  }

  /** The history of a key, or null. */
  KeyHistory get(byte[] key) {
    IndexEntry entry = find(key);
    return entry == null ? null : entry.history();
  }

  /** The number of existing keys. */
  long liveKeys() {
    return liveKeys;
  }

  /** The number of keys that a compaction may have to examine. */
  long unsettledKeys() {
    return unsettledKeys;
  }

  /** Visits the keys of a range in ascending order, including deleted ones. */
  void ascend(KeyRange range, Visitor visitor) {
    visit(range, false, node -> true, visitor);
  }

  /** As {@link #ascend}, but may skip subtrees in which no key exists at a revision. */
  void ascend(KeyRange range, long revision, Visitor visitor) {
    visit(range, false, mayHaveKeysAt(revision), visitor);
  }

  /** A queue leaves millions of deleted keys before its head, until they are compacted. */
  private static Predicate<IndexNode> mayHaveKeysAt(long revision) {
    return node -> node.liveAt(revision) != 0;
  }

  /**
   * Visits, in ascending order from {@code from} on, only keys of which a compaction could remove
   * something; skips whole subtrees without any. For the apply thread.
   */
  void ascendUnsettled(byte[] from, Visitor visitor) {
    visit(
        KeyRange.from(from),
        false,
        node -> node.unsettled > 0,
        entry -> entry.history().isSettled() || visitor.visit(entry));
  }

  /**
   * Visits, in ascending order, only keys of the range that changed at or after a revision; skips
   * whole subtrees without any.
   */
  void ascendChanged(KeyRange range, long since, Visitor visitor) {
    visit(
        range,
        false,
        node -> node.newest >= since,
        entry -> entry.history().main(entry.history().last()) < since || visitor.visit(entry));
  }

  /**
   * Visits the keys that are attached to leases, in ascending order. A key that has changed since
   * the snapshot was taken may be visited with any lease that it has had since, or not at all.
   */
  void ascendAttached(BiPredicate<byte[], Long> visitor) {
    Visitor attached =
        entry -> {
          LeaseKeys lease = entry.lease();
          return lease == null || visitor.test(entry.key(), lease.leaseId);
        };
    visit(
        KeyRange.from(new byte[0]),
        false,
        node -> !(node instanceof IndexLeaf leaf) || leaf.leases != null,
        attached);
  }

  /**
   * An estimate of the heap that deleting a range at a revision needs.
   *
   * @param limit the sum is not continued beyond this
   */
  long deletionBytes(KeyRange range, long revision, long limit) {
    if (range.isSingle()) {
      return Writer.deletionBytes(1, range.key().length);
    }
    long[] sum = {0};
    ascendLeaves(
        range,
        revision,
        (leaf, from, to) -> {
          long keys = count(leaf, from, to, revision);
          sum[0] += Writer.deletionBytes(keys, keys * leaf.averageKeyBytes());
          return sum[0] <= limit;
        });
    return sum[0];
  }

  /** Visits the leaves that may contain keys of an interval at a revision, in ascending order. */
  void ascendLeaves(KeyRange range, long revision, LeafVisitor visitor) {
    if (!range.isEmpty()) {
      walk(root, range.key(), boundOf(range), false, mayHaveKeysAt(revision), visitor);
    }
  }

  /** Visits the keys of a range, except in subtrees that are not relevant. */
  void visit(KeyRange range, boolean descending, Predicate<IndexNode> relevant, Visitor visitor) {
    if (range.isSingle()) {
      IndexEntry entry = find(range.key());
      if (entry != null) {
        visitor.visit(entry);
      }
    } else if (!range.isEmpty()) {
      LeafVisitor leaves = (leaf, from, to) -> visit(leaf.entries(from, to), descending, visitor);
      walk(root, range.key(), boundOf(range), descending, relevant, leaves);
    }
  }

  private static boolean visit(List<IndexEntry> entries, boolean descending, Visitor visitor) {
    for (int i = 0; i < entries.size(); i++) {
      if (!visitor.visit(entries.get(descending ? entries.size() - 1 - i : i))) {
        return false;
      }
    }
    return true;
  }

  /** A null bound means that the whole node is inside that bound. */
  private static boolean walk(
      IndexNode node,
      byte[] from,
      byte[] to,
      boolean descending,
      Predicate<IndexNode> relevant,
      LeafVisitor visitor) {
    if (!relevant.test(node)) {
      return true;
    }
    return switch (node) {
      case IndexLeaf leaf -> visitor.visit(leaf, from, to);
      case IndexBranch branch -> {
        int first = from == null ? 0 : branch.childFor(from);
        int last = to == null ? branch.size() - 1 : branch.childFor(to);
        for (int step = 0; step <= last - first; step++) {
          int i = descending ? last - step : first + step;
          byte[] lower = i == first ? from : null;
          byte[] upper = i == last ? to : null;
          if (!walk(branch.child(i), lower, upper, descending, relevant, visitor)) {
            yield false;
          }
        }
        yield true;
      }
    };
  }

  /**
   * The number of keys of a range that exist at a revision: O(log n) if none was created or deleted
   * after it.
   */
  long count(KeyRange range, long revision) {
    if (range.isSingle()) {
      KeyHistory history = get(range.key());
      return history != null && history.visible(revision) >= 0 ? 1 : 0;
    }
    return range.isEmpty() ? 0 : count(root, range.key(), boundOf(range), revision);
  }

  private static long count(IndexNode node, byte[] from, byte[] to, long revision) {
    int known = from == null && to == null ? node.liveAt(revision) : -1;
    if (known >= 0) {
      return known;
    }
    long sum = 0;
    switch (node) {
      case IndexLeaf leaf -> {
        for (IndexEntry entry : leaf.entries(from, to)) {
          sum += entry.history().visible(revision) >= 0 ? 1 : 0;
        }
      }
      case IndexBranch branch -> {
        int first = from == null ? 0 : branch.childFor(from);
        int last = to == null ? branch.size() - 1 : branch.childFor(to);
        for (int i = first; i <= last; i++) {
          sum += count(branch.child(i), i == first ? from : null, i == last ? to : null, revision);
        }
      }
    }
    return sum;
  }

  private static byte[] boundOf(KeyRange range) {
    return range.isUnbounded() ? null : range.end();
  }
}
