package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The key index: a B-tree from key to {@link KeyHistory}, changed only by the apply thread and read
 * by any thread without locks.
 *
 * <p>Most changes are appended to their leaf, where readers of earlier revisions ignore them. If
 * the leaf has no space left, or a compaction removes entries, it is replaced together with the
 * path to it (copy on write), so that snapshots keep what they had.
 *
 * <p>Keys stay in the tree after their deletion until a compaction removes their last entry.
 */
final class KeyIndex {

  /** The least that a further version takes in a leaf. */
  private static final int PACKED_VERSION_BYTES = 3;

  /** The oldest entries of a key's history that a compaction removes. */
  record Cut(IndexEntry entry, int count) {}

  /** No deeper tree fits into memory. */
  private static final int MAX_DEPTH = 32;

  private IndexNode root;

  /** The branches from the root to the leaf being changed, and the child taken in each. */
  private final IndexBranch[] path = new IndexBranch[MAX_DEPTH];

  private final int[] taken = new int[MAX_DEPTH];
  private int depth;

  private long entries;
  private long liveSum;
  private long heapBytes;
  private long deletedBytes;
  private long longHistoryBytes;
  private long replacedBytes;
  private final Attachments attachments;

  /** An empty index that does not cache the keys of leases. */
  KeyIndex() {
    this(List.of(), 0, 0, new Attachments(0));
  }

  /**
   * An index with these leaves, which are in key order, and their sums.
   *
   * @param attachments empty
   */
  KeyIndex(List<IndexNode> leaves, long entries, long liveSum, Attachments attachments) {
    this.root = rootOf(leaves);
    this.entries = entries;
    this.liveSum = liveSum;
    this.attachments = attachments;
    leaves.forEach(leaf -> count((IndexLeaf) leaf, 1));
  }

  private IndexNode rootOf(List<IndexNode> nodes) {
    if (nodes.isEmpty()) {
      IndexLeaf empty = new IndexLeaf(List.of());
      heapBytes += empty.heapBytes();
      return empty;
    }
    List<IndexNode> level = nodes;
    while (level.size() > 1) {
      level = IndexBranch.parentsOf(level);
    }
    IndexNode top = level.get(0);
    while (top instanceof IndexBranch branch && branch.size() == 1) {
      top = branch.child(0);
    }
    return top;
  }

  /** The tree as it is now. Other threads may read it at the revisions that it has so far. */
  IndexSnapshot snapshot() {
    return new IndexSnapshot(root);
  }

  /** The total number of entries of all histories, including tombstones. */
  long entries() {
    return entries;
  }

  /**
   * A checksum over the current version of every live key, which each batch stores and a rebuilt
   * index must match. It detects a change that is missing at the end of a key's history, where no
   * later entry would reveal it.
   */
  long liveSum() {
    return liveSum;
  }

  /** The heap that the current tree takes, without its {@link #attachments}. */
  long heapBytes() {
    return heapBytes;
  }

  /** An estimate of the part of {@link #heapBytes} that deleted keys and old versions take. */
  long historyBytes() {
    return deletedBytes + Math.max(longHistoryBytes, PACKED_VERSION_BYTES * (entries - root.live));
  }

  /** The total size of the leaves that were replaced so far, which snapshots may still hold. */
  long replacedBytes() {
    return replacedBytes;
  }

  Attachments attachments() {
    return attachments;
  }

  /** Attaches a key of the index to a lease and detaches it from any other; 0 only detaches. */
  void attach(byte[] key, long leaseId) {
    if (leaseId != 0 || !attachments.isEmpty()) {
      IndexLeaf leaf = leafFor(key);
      if (leaseId != 0 || leaf.leases != null) {
        attachments.attach(leaf, leaf.slotOf(key), key, leaseId);
      }
    }
  }

  /** Ends loading, which tells only the leases of current versions. */
  void markAllLeased() {
    markLeased(root);
  }

  private static void markLeased(IndexNode node) {
    switch (node) {
      case IndexLeaf leaf -> leaf.markLeased();
      case IndexBranch branch -> {
        for (int i = 0; i < branch.size(); i++) {
          markLeased(branch.child(i));
        }
      }
    }
  }

  /** The history of a key, or null. */
  KeyHistory get(byte[] key) {
    return snapshot().get(key);
  }

  /** Adds a put and returns the key's history, which ends with the put. */
  KeyHistory put(byte[] key, long main, int sub) {
    return change(key, main, sub, false);
  }

  /** Adds a tombstone to an existing key and returns the key's history, which ends with it. */
  KeyHistory tombstone(byte[] key, long main, int sub) {
    return change(key, main, sub, true);
  }

  /** Adds a key that is not in the index, with the one entry that is known of it. */
  void add(byte[] key, KeyHistory history) {
    add(leafFor(key), key, history);
  }

  private void add(IndexLeaf leaf, byte[] key, KeyHistory history) {
    entries++;
    liveSum += history.liveHash();
    long deletedBefore = leaf.deletedBytes();
    if (leaf.tryAdd(key, history)) {
      account(leaf, history.isLive() ? 1 : 0, history.isSettled() ? 0 : 1, history.main(0));
      deletedBytes += leaf.deletedBytes() - deletedBefore;
      return;
    }
    IndexEntry added = new IndexEntry(key, history);
    List<IndexEntry> all = leaf.entries(null, null);
    int at = -Collections.binarySearch(all, added, IndexEntry.BY_KEY) - 1;
    all.add(at, added);
    // Splitting just before the new key leaves full leaves behind if keys ascend.
    replaceLeaf(
        leaf,
        all.size() > IndexNode.MAX_SIZE
            ? IndexLeaf.split(all, Math.max(all.size() / 2, at - 1))
            : IndexLeaf.pack(all));
  }

  private KeyHistory change(byte[] key, long main, int sub, boolean tombstone) {
    IndexLeaf leaf = leafFor(key);
    IndexEntry entry = leaf.find(key);
    if (entry == null) {
      KeyHistory created = KeyHistory.of(main, sub, false, main, 1);
      add(leaf, key, created);
      return created;
    }
    KeyHistory before = entry.history();
    int liveDelta = (tombstone ? 0 : 1) - (before.isLive() ? 1 : 0);
    int unsettledDelta = before.isSettled() ? 1 : 0;
    liveSum -= before.liveHash();
    KeyVersions held = leaf.hasLongHistory(entry.slot()) ? (KeyVersions) before : null;
    long heldBytes = held == null ? 0 : held.heapBytes();
    KeyHistory after = before.append(main, sub, tombstone);
    long grownBytes = held == null ? 0 : held.heapBytes() - heldBytes;
    heapBytes += grownBytes;
    longHistoryBytes += grownBytes;
    liveSum += after.liveHash();
    entries++;
    if (leaf.tryAppend(entry.slot(), main, sub, tombstone)) {
      deletedBytes -= leaf.deletedBytes();
      account(leaf, liveDelta, unsettledDelta, main);
      deletedBytes += leaf.deletedBytes();
    } else {
      List<IndexEntry> all = leaf.entries(null, null);
      all.set(Collections.binarySearch(all, entry, IndexEntry.BY_KEY), entry.with(after));
      replaceLeaf(leaf, IndexLeaf.pack(all));
    }
    return after;
  }

  /** Removes entries, and keys that have none left. The cuts are in key order. */
  void remove(List<Cut> cuts) {
    for (int next = 0; next < cuts.size(); ) {
      IndexLeaf leaf = leafFor(cuts.get(next).entry.key());
      List<IndexEntry> all = leaf.entries(null, null);
      int first = next;
      for (int at = 0; at < all.size() && next < cuts.size(); at++) {
        Cut cut = cuts.get(next);
        IndexEntry entry = all.get(at);
        if (IndexEntry.BY_KEY.compare(entry, cut.entry) == 0) {
          all.set(at, entry.with(entry.history().withoutOldest(cut.count)));
          entries -= cut.count;
          next++;
        }
      }
      if (next == first) {
        throw new IllegalArgumentException(
            "the index has no key " + PrintableBytes.of(cuts.get(next).entry.key()));
      }
      all.removeIf(entry -> entry.history() == null);
      replaceLeaf(leaf, IndexLeaf.pack(all));
    }
  }

  /** The leaf for a key; {@link #path} then leads to it. */
  private IndexLeaf leafFor(byte[] key) {
    depth = 0;
    IndexNode node = root;
    while (node instanceof IndexBranch branch) {
      int at = branch.childFor(key);
      path[depth] = branch;
      taken[depth++] = at;
      node = branch.child(at);
    }
    return (IndexLeaf) node;
  }

  /** Adds one change to the sums of a leaf and of the {@link #path} to it. */
  private void account(IndexLeaf leaf, int liveDelta, int unsettledDelta, long main) {
    for (int level = 0; level < depth; level++) {
      path[level].account(liveDelta, unsettledDelta, main);
    }
    leaf.account(liveDelta, unsettledDelta, main);
  }

  /** Replaces the leaf at the end of the {@link #path} by any number of leaves. */
  private void replaceLeaf(IndexLeaf leaf, List<IndexNode> leaves) {
    List<IndexNode> nodes = leaves;
    if (depth == 0) {
      replaced(List.of(leaf), leaves);
    }
    for (int level = depth - 1; level >= 0; level--) {
      nodes = path[level].replace(taken[level], nodes, this::replaced);
      path[level] = null; // it would keep the replaced tree from being collected
    }
    root = rootOf(nodes);
  }

  private void replaced(List<IndexNode> removed, List<IndexNode> added) {
    if (removed.get(0) instanceof IndexLeaf) {
      List<IndexLeaf> before = leavesOf(removed);
      List<IndexLeaf> after = leavesOf(added);
      for (IndexLeaf leaf : before) {
        count(leaf, -1);
        replacedBytes += leaf.sizeBytes();
      }
      after.forEach(leaf -> count(leaf, 1));
      attachments.replaced(before, after);
    }
  }

  private void count(IndexLeaf leaf, int sign) {
    heapBytes += sign * leaf.heapBytes();
    deletedBytes += sign * leaf.deletedBytes();
    longHistoryBytes += sign * leaf.longHistoryBytes();
  }

  private static List<IndexLeaf> leavesOf(List<IndexNode> nodes) {
    List<IndexLeaf> leaves = new ArrayList<>(nodes.size());
    nodes.forEach(node -> leaves.add((IndexLeaf) node));
    return leaves;
  }
}
