package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * A node of the key index. In a leaf, {@code keys[i]} belongs to the history {@code items[i]}; in
 * an inner node, {@code keys[i]} is a lower bound of the subtree {@code items[i]} (unused for i =
 * 0) and an upper bound of the one before.
 *
 * <p>Only the apply thread may change a node, and only while its {@code owner} is the current edit;
 * publishing the edit freezes its keys, items and counts. Only {@link #newest} still rises, when a
 * history below it grows.
 */
final class IndexNode {

  /**
   * The maximum number of items of an inner node. Copying a node on write costs an array of this
   * length.
   */
  static final int CHILDREN_MAX = 48;

  /**
   * The maximum number of keys of a leaf. Each scattered insertion or deletion replaces a leaf that
   * the garbage collector has already moved to the old generation: small leaves keep that garbage
   * small.
   */
  static final int KEYS_MAX = 24;

  final boolean leaf;
  final long owner;
  final Object[] items;
  int count;

  /**
   * Either owned by this node or shared with the node it was copied from: see {@link
   * #keysAreShared}.
   */
  private byte[][] keys;

  /** [INVARIANT] shared keys are copied before they change. */
  private boolean keysAreShared;

  /** Number of existing keys in this subtree. */
  int live;

  /** Number of keys in this subtree of which a compaction could remove something. */
  int unsettled;

  /**
   * The greatest main revision in this subtree, which may be beyond a reader's. It stays as it is
   * once the node has been replaced by a copy. Any thread.
   */
  volatile long newest;

  /**
   * In a published leaf: its versions, cached for lists; null if they are not cached. Any thread.
   */
  volatile CachedLeafVersions records;

  /** In a published leaf: whether a list has read it since its last change. Any thread. */
  volatile boolean listed;

  IndexNode(boolean leaf, long owner) {
    this(leaf, owner, new byte[leaf ? KEYS_MAX : CHILDREN_MAX][]);
  }

  private IndexNode(boolean leaf, long owner, byte[][] keys) {
    this.leaf = leaf;
    this.owner = owner;
    this.keys = keys;
    this.items = new Object[keys.length];
  }

  /**
   * A copy for changes, without the versions cached for lists, which would soon be stale. The keys
   * stay shared until one is added or removed.
   */
  IndexNode copyFor(long newOwner) {
    IndexNode copy = new IndexNode(leaf, newOwner, keys);
    copy.keysAreShared = true;
    System.arraycopy(items, 0, copy.items, 0, count);
    copy.count = count;
    copy.live = live;
    copy.unsettled = unsettled;
    copy.newest = newest;
    return copy;
  }

  private void ownKeys() {
    if (keysAreShared) {
      keys = keys.clone();
      keysAreShared = false;
    }
  }

  boolean isFull() {
    return count == items.length;
  }

  /** Whether so few items are left that the node should be merged with a sibling. */
  boolean isSparse() {
    return count < items.length / 4;
  }

  /** Whether this node and a sibling fit into one node with some space left. */
  boolean fitsWith(IndexNode neighbour) {
    return count + neighbour.count <= items.length * 3 / 4;
  }

  byte[] key(int i) {
    return keys[i];
  }

  KeyHistory history(int i) {
    return (KeyHistory) items[i];
  }

  IndexNode child(int i) {
    return (IndexNode) items[i];
  }

  /** In a leaf: the position of {@code key}, or {@code -(insertion point) - 1}. */
  int search(byte[] key) {
    int low = 0;
    int high = count - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Arrays.compareUnsigned(keys[middle], key);
      if (order < 0) {
        low = middle + 1;
      } else if (order > 0) {
        high = middle - 1;
      } else {
        return middle;
      }
    }
    return -low - 1;
  }

  /** In an inner node: the child whose subtree contains {@code key}. */
  int childFor(byte[] key) {
    int low = 1;
    int high = count - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(keys[middle], key) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return low - 1;
  }

  /** Adds an item at the end. */
  void append(byte[] key, Object item) {
    insert(count, key, item);
  }

  void insert(int at, byte[] key, Object item) {
    ownKeys();
    System.arraycopy(keys, at, keys, at + 1, count - at);
    System.arraycopy(items, at, items, at + 1, count - at);
    keys[at] = key;
    items[at] = item;
    count++;
  }

  void remove(int at) {
    ownKeys();
    System.arraycopy(keys, at + 1, keys, at, count - at - 1);
    System.arraycopy(items, at + 1, items, at, count - at - 1);
    count--;
    keys[count] = null;
    items[count] = null;
  }

  /**
   * Moves the items from {@code at} on to a new right sibling, which is returned, and recomputes
   * the sums.
   */
  IndexNode splitAt(int at) {
    ownKeys();
    IndexNode right = new IndexNode(leaf, owner);
    right.count = count - at;
    System.arraycopy(keys, at, right.keys, 0, right.count);
    System.arraycopy(items, at, right.items, 0, right.count);
    Arrays.fill(keys, at, count, null);
    Arrays.fill(items, at, count, null);
    count = at;
    sum();
    right.sum();
    return right;
  }

  /** Moves all items of the right sibling, whose lower bound is {@code bound}, to this node. */
  void absorb(IndexNode right, byte[] bound) {
    ownKeys();
    System.arraycopy(right.keys, 0, keys, count, right.count);
    System.arraycopy(right.items, 0, items, count, right.count);
    if (!leaf) {
      keys[count] = bound;
    }
    count += right.count;
    sum();
  }

  /** Adds one change to the subtree's sums. */
  void account(int liveMore, int unsettledMore, long changedAt) {
    live += liveMore;
    unsettled += unsettledMore;
    if (changedAt > newest) {
      newest = changedAt;
    }
    if (listed) {
      listed = false;
      records = null;
    }
  }

  /** Computes the subtree's sums from the items. */
  void sum() {
    live = 0;
    unsettled = 0;
    long latest = 0;
    for (int i = 0; i < count; i++) {
      if (leaf) {
        KeyHistory history = history(i);
        live += history.isLive() ? 1 : 0;
        unsettled += history.isSettled() ? 0 : 1;
        latest = Math.max(latest, history.main(history.last()));
      } else {
        IndexNode child = child(i);
        live += child.live;
        unsettled += child.unsettled;
        latest = Math.max(latest, child.newest);
      }
    }
    newest = latest;
  }
}
