package dev.balsa.mvcc.bolt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds the trees of a file bottom-up from ascending keys: a full node gets the next page number
 * and is written, and its first key is added to the open node of the level above. Measuring and
 * writing use the same code, so their results cannot differ.
 */
final class TreeBuilder {

  /** Null while only measuring. */
  private final PageSink sink;

  private final List<BoltPlan.Bucket> buckets = new ArrayList<>();

  /** The open node of each level, leaves first. */
  private final List<BoltNode> levels = new ArrayList<>();

  private long nextPage;
  private byte[] bucketName;
  private byte[] lastKey;

  TreeBuilder(long firstPage, PageSink sink) {
    this.nextPage = firstPage;
    this.sink = sink;
  }

  void beginBucket(byte[] name) {
    endBucket();
    if (!buckets.isEmpty()) {
      requireAscending("bucket", buckets.get(buckets.size() - 1).name(), name);
    }
    bucketName = name;
    lastKey = null;
    levels.clear();
    levels.add(node(true));
  }

  /**
   * Adds a record.
   *
   * @param value null while only measuring
   */
  void add(byte[] key, byte[] value, int valueBytes) {
    if (bucketName == null) {
      throw new IllegalStateException("no bucket is open");
    }
    if (lastKey != null) {
      requireAscending("key", lastKey, key);
    }
    lastKey = key;
    BoltNode leaf = levels.get(0);
    if (!leaf.hasRoom(key.length, valueBytes)) {
      close(0, false);
    }
    leaf.add(key, value, valueBytes);
  }

  /** The number of pages before the open nodes. */
  long pages() {
    return nextPage;
  }

  BoltPlan finish() {
    endBucket();
    bucketName = null;
    return new BoltPlan(buckets, nextPage);
  }

  private void endBucket() {
    if (bucketName == null) {
      return;
    }
    for (int level = 0; level < levels.size() - 1; level++) {
      close(level, true);
    }
    // The top level is not closed, because its node is the root: closing it would add a branch with
    // a single child above it.
    BoltNode top = levels.get(levels.size() - 1);
    buckets.add(new BoltPlan.Bucket(bucketName, leave(top)));
  }

  /**
   * Writes the open node of a level and adds it to the level above. The last node stays with its
   * siblings even if their parent is full: etcd panics when it deletes from an only child.
   */
  private void close(int level, boolean isLast) {
    BoltNode node = levels.get(level);
    byte[] firstKey = node.firstKey();
    long page = leave(node);
    if (levels.size() == level + 1) {
      levels.add(node(false));
    }
    BoltNode parent = levels.get(level + 1);
    if (!isLast && !parent.hasRoom(firstKey.length, 0)) {
      close(level + 1, false);
    }
    parent.add(firstKey, page);
  }

  private long leave(BoltNode node) {
    long page = nextPage;
    nextPage += node.pages();
    if (sink != null) {
      node.encode(page, sink);
    }
    node.clear();
    return page;
  }

  private BoltNode node(boolean leaf) {
    return new BoltNode(leaf, sink == null);
  }

  private static void requireAscending(String what, byte[] before, byte[] after) {
    if (Arrays.compareUnsigned(before, after) >= 0) {
      throw new IllegalArgumentException(what + "s must be in ascending order");
    }
  }
}
