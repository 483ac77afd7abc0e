package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * The key index: a copy-on-write B-tree from key to {@link KeyHistory}, changed only by the apply
 * thread. {@link #publish()} freezes the current state and returns it to readers; the next change
 * of a frozen node copies it, and the path to it, once. So a batch copies every changed node once,
 * and readers traverse the tree without locks.
 *
 * <p>The most common change copies nothing: another put of a key that has several versions only
 * appends to its history, where readers of earlier revisions ignore it.
 *
 * <p>Keys stay in the tree after their deletion until a compaction removes their last entry.
 */
final class KeyIndex {

  private IndexNode root;
  private long edit;

  /** The nodes from the root to the leaf being changed. No tree of 64 levels fits into memory. */
  private final IndexNode[] path = new IndexNode[64];

  private int depth;

  /** The total number of entries of all histories. */
  private long entries;

  KeyIndex() {
    this(new IndexNode(true, 0), 0, 0);
  }

  /** An index on a tree whose nodes all belong to {@code edit} and are not shared. */
  KeyIndex(IndexNode root, long edit, long entries) {
    this.entries = entries;
    this.root = root;
    this.edit = edit;
  }

  /** The current tree, for the apply thread only. */
  IndexSnapshot current() {
    return new IndexSnapshot(root);
  }

  /** Freezes the tree and returns it, for any thread. */
  IndexSnapshot publish() {
    edit++;
    return new IndexSnapshot(root);
  }

  /** The total number of entries of all histories, including tombstones. */
  long entries() {
    return entries;
  }

  KeyHistory get(byte[] key) {
    return IndexSnapshot.get(root, key);
  }

  /** Adds a put and returns the key's history, which ends with the put. */
  KeyHistory put(byte[] key, long main, int sub) {
    if (find(key) instanceof KeyVersions versions && versions.isLive()) {
      entries++;
      account(0, 0, main);
      return versions.put(main, sub);
    }
    return change(key, main, sub, false);
  }

  /** Adds a tombstone to an existing key and returns the key's history, which ends with it. */
  KeyHistory tombstone(byte[] key, long main, int sub) {
    return change(key, main, sub, true);
  }

  /** Adds a key that is not in the index, with the one entry that is known of it. */
  void add(byte[] key, KeyHistory history) {
    IndexNode leaf = ownedLeaf(key);
    leaf.insert(-leaf.search(key) - 1, key, history);
    entries++;
    account(history.isLive() ? 1 : 0, history.isSettled() ? 0 : 1, history.main(0));
  }

  private KeyHistory change(byte[] key, long main, int sub, boolean tombstone) {
    IndexNode leaf = ownedLeaf(key);
    int at = leaf.search(key);
    entries++;
    if (at < 0) {
      KeyHistory fresh = new KeyHistory.Fresh(main, sub);
      leaf.insert(-at - 1, key, fresh);
      account(1, 0, main);
      return fresh;
    }
    KeyHistory before = leaf.history(at);
    account((tombstone ? 0 : 1) - (before.isLive() ? 1 : 0), before.isSettled() ? 1 : 0, main);
    KeyHistory after = tombstone ? before.tombstone(main, sub) : before.put(main, sub);
    leaf.items[at] = after;
    return after;
  }

  /** The history of a key, or null. {@link #path} then leads to its leaf. */
  private KeyHistory find(byte[] key) {
    depth = 0;
    IndexNode node = root;
    while (!node.leaf) {
      path[depth++] = node;
      node = node.child(node.childFor(key));
    }
    path[depth++] = node;
    int at = node.search(key);
    return at < 0 ? null : node.history(at);
  }

  /**
   * The leaf for a key, with room for one more key. The leaf and the path to it are owned, and
   * {@link #path} holds that path.
   */
  private IndexNode ownedLeaf(byte[] key) {
    if (root.isFull()) {
      growRoot();
    }
    root = own(root);
    depth = 0;
    IndexNode node = root;
    while (!node.leaf) {
      path[depth++] = node;
      node = descend(node, key);
    }
    path[depth++] = node;
    return node;
  }

  /** Adds one change to the sums of the nodes on the {@link #path}. */
  private void account(int live, int unsettled, long main) {
    for (int i = 0; i < depth; i++) {
      path[i].account(live, unsettled, main);
    }
  }

  /**
   * The owned child for {@code key}, split beforehand if it is full, so that an insertion never has
   * to split its parents.
   */
  private IndexNode descend(IndexNode node, byte[] key) {
    int at = node.childFor(key);
    IndexNode child = own(node.child(at));
    node.items[at] = child;
    if (child.isFull()) {
      IndexNode right = splitForInsertOf(child, key);
      byte[] bound = right.key(0);
      node.insert(at + 1, bound, right);
      if (Arrays.compareUnsigned(bound, key) <= 0) {
        return right;
      }
    }
    return child;
  }

  /**
   * Splits at the end for ascending keys, which leaves full nodes behind instead of half-full ones.
   */
  private static IndexNode splitForInsertOf(IndexNode node, byte[] key) {
    boolean atEnd = Arrays.compareUnsigned(node.key(node.count - 1), key) <= 0;
    return node.splitAt(atEnd ? node.count - 1 : node.count / 2);
  }

  private void growRoot() {
    IndexNode left = own(root);
    IndexNode right = left.splitAt(left.count / 2);
    IndexNode grown = new IndexNode(false, edit);
    grown.append(null, left);
    grown.append(right.key(0), right);
    grown.finish();
    root = grown;
  }

  private IndexNode own(IndexNode node) {
    return node.owner == edit ? node : node.copyFor(edit);
  }

  /**
   * Replaces a key's history by its compacted one, or removes the key if that is null.
   *
   * @param removed how many entries the compaction removed
   */
  void compacted(byte[] key, KeyHistory after, int removed) {
    entries -= removed;
    root = own(root);
    compact(root, key, after);
    while (!root.leaf && root.count == 1) {
      root = root.child(0);
    }
    if (root.count == 0) {
      root = new IndexNode(true, edit);
    }
  }

  private void compact(IndexNode node, byte[] key, KeyHistory after) {
    if (node.leaf) {
      int at = node.search(key);
      if (after == null) {
        node.remove(at);
      } else {
        node.items[at] = after;
      }
    } else {
      int at = node.childFor(key);
      IndexNode child = own(node.child(at));
      node.items[at] = child;
      compact(child, key, after);
      rebalance(node, at);
    }
    node.sum();
  }

  /**
   * Removes the child if it is empty, or merges it with a sibling if both fit well into one node.
   */
  private void rebalance(IndexNode node, int at) {
    IndexNode child = node.child(at);
    if (child.count == 0) {
      node.remove(at);
      return;
    }
    if (!child.isSparse() || node.count == 1) {
      return;
    }
    int left = at > 0 ? at - 1 : at;
    IndexNode neighbour = node.child(at > 0 ? left : at + 1);
    if (child.fitsWith(neighbour)) {
      IndexNode merged = own(node.child(left));
      merged.absorb(node.child(left + 1), node.key(left + 1));
      node.items[left] = merged;
      node.remove(left + 1);
    }
  }
}
