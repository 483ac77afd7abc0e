package dev.balsa.mvcc;

import java.util.List;

/**
 * A node of the key index, with sums over its subtree that let reads skip it. The apply thread
 * updates the sums in place, so they may be ahead of a reader's revision; they stay as they are
 * once the node has been replaced.
 */
abstract sealed class IndexNode permits IndexBranch, IndexLeaf {

  /** The maximum number of keys of a leaf, and of children of a branch. */
  static final int MAX_SIZE = 64;

  /**
   * The smallest key when the node was made. It separates the node from its left neighbour, so only
   * the leftmost nodes of the tree can get smaller keys.
   */
  final byte[] firstKey;

  /** The greatest main revision in this subtree. */
  volatile long newest;

  /** The number of existing keys in this subtree, from revision {@link #liveSince} on. */
  volatile int live;

  /** No key in this subtree was created or deleted after this revision. */
  volatile long liveSince;

  /** The number of keys of which a compaction could remove something. Apply thread only. */
  int unsettled;

  IndexNode(byte[] firstKey) {
    this.firstKey = firstKey;
  }

  /** The number of children of a branch; for the apply thread, the number of keys of a leaf. */
  abstract int size();

  /** New nodes with the contents of this node and its right sibling. */
  abstract List<IndexNode> mergedWith(IndexNode right);

  /** Adds one change to the sums. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply thread writes
  void account(int liveDelta, int unsettledDelta, long main) {
    if (liveDelta != 0) {
      liveSince = main; // first: see liveAt
      live += liveDelta;
    }
    unsettled += unsettledDelta;
    newest = main;
  }

  /** The number of keys that exist at a published revision; -1 if the sums do not tell. */
  final int liveAt(long revision) {
    int count = live; // first: if it includes a later change, liveSince then shows that
    return liveSince <= revision ? count : -1;
  }
}
