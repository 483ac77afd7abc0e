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
  static final int MAX_CHILDREN = 48;

  /**
   * The maximum number of keys of a leaf. Each scattered insertion or deletion replaces a leaf that
   * the garbage collector has already moved to the old generation: small leaves keep that garbage
   * small.
   */
  static final int MAX_KEYS = 24;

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

  /**
   * The common prefix of the keys in use, and their {@link AbbreviatedKeys} by position. Shared and
   * owned together with {@link #keys}.
   */
  private byte[] prefix;

  private int[] abbreviations;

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
    this.leaf = leaf;
    this.owner = owner;
    this.items = new Object[leaf ? MAX_KEYS : MAX_CHILDREN];
    this.keys = new byte[items.length][];
    this.prefix = new byte[0];
    this.abbreviations = new int[items.length];
  }

  private IndexNode(IndexNode original, long owner) {
    this.leaf = original.leaf;
    this.owner = owner;
    this.items = original.items.clone();
    this.keys = original.keys;
    this.prefix = original.prefix;
    this.abbreviations = original.abbreviations;
    this.keysAreShared = true;
  }

  /**
   * A copy for changes, without the versions cached for lists, which would soon be stale. The keys
   * stay shared until one is added or removed.
   */
  IndexNode copyFor(long newOwner) {
    IndexNode copy = new IndexNode(this, newOwner);
    copy.count = count;
    copy.live = live;
    copy.unsettled = unsettled;
    copy.newest = newest;
    return copy;
  }

  private void ownKeys() {
    if (keysAreShared) {
      keys = keys.clone();
      abbreviations = abbreviations.clone();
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

  /** The position of {@code key} among the keys in use, or {@code -(insertion point) - 1}. */
  int search(byte[] key) {
    int first = firstInUse();
    int side = AbbreviatedKeys.compareWithPrefix(key, prefix);
    if (side != 0) {
      return -(side < 0 ? first : count) - 1;
    }
    int wanted = AbbreviatedKeys.of(key, prefix.length);
    int low = first;
    while (low < count && abbreviations[low] < wanted) {
      low++;
    }
    int high = low - 1;
    while (high + 1 < count && abbreviations[high + 1] == wanted) {
      high++;
    }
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

  private int firstInUse() {
    return leaf ? 0 : 1;
  }

  /** In an inner node: the child whose subtree contains {@code key}. */
  int childFor(byte[] key) {
    int at = search(key);
    return at >= 0 ? at : -at - 2;
  }

  /** Adds an item at the end of a new node, which cannot be searched before {@link #finish}. */
  void append(byte[] key, Object item) {
    keys[count] = key;
    items[count++] = item;
  }

  /** Computes the abbreviations and sums, after items were appended or moved. */
  void finish() {
    abbreviate();
    sum();
  }

  void insert(int at, byte[] key, Object item) {
    ownKeys();
    System.arraycopy(keys, at, keys, at + 1, count - at);
    System.arraycopy(items, at, items, at + 1, count - at);
    System.arraycopy(abbreviations, at, abbreviations, at + 1, count - at);
    keys[at] = key;
    items[at] = item;
    count++;
    if (count > firstInUse() + 1 && AbbreviatedKeys.compareWithPrefix(key, prefix) == 0) {
      abbreviations[at] = AbbreviatedKeys.of(key, prefix.length);
    } else {
      abbreviate();
    }
  }

  void remove(int at) {
    ownKeys();
    System.arraycopy(keys, at + 1, keys, at, count - at - 1);
    System.arraycopy(items, at + 1, items, at, count - at - 1);
    System.arraycopy(abbreviations, at + 1, abbreviations, at, count - at - 1);
    count--;
    keys[count] = null;
    items[count] = null;
  }

  /** Abbreviates all keys anew, after the longest prefix that they share. */
  private void abbreviate() {
    int first = firstInUse();
    if (first < count) {
      prefix = AbbreviatedKeys.commonPrefix(keys[first], keys[count - 1]);
    }
    for (int i = first; i < count; i++) {
      abbreviations[i] = AbbreviatedKeys.of(keys[i], prefix.length);
    }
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
    finish();
    right.finish();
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
    finish();
  }

  /** Adds one change to the subtree's sums. */
  void account(int liveDelta, int unsettledDelta, long changedAt) {
    live += liveDelta;
    unsettled += unsettledDelta;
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
