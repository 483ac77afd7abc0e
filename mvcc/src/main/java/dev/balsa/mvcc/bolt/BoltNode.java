package dev.balsa.mvcc.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A node of a tree while it is being filled, or only measured. It takes elements until its pages
 * are nearly full, and grows by further pages until then: a node for each record of 9 KB would
 * leave a quarter of the file empty.
 */
final class BoltNode {

  /** A leaf may end once no more than {@code 1 / UNUSED_DIVISOR} of it is unused. */
  private static final int UNUSED_DIVISOR = 16;

  private final boolean leaf;

  /** Null while the node is only measured. */
  private final List<byte[]> keys;

  private final List<byte[]> values;
  private final List<Long> children;

  private byte[] firstKey;
  private int count;
  private long usedBytes = BoltFormat.PAGE_HEADER_BYTES;

  BoltNode(boolean leaf, boolean measuring) {
    this.leaf = leaf;
    this.keys = measuring ? null : new ArrayList<>();
    this.values = measuring || !leaf ? null : new ArrayList<>();
    this.children = measuring || leaf ? null : new ArrayList<>();
  }

  byte[] firstKey() {
    return firstKey;
  }

  /** Whether one more element belongs into this node; a leaf takes at least one, a branch two. */
  boolean hasRoom(int keyBytes, int valueBytes) {
    long needed = BoltFormat.ELEMENT_BYTES + (long) keyBytes + valueBytes;
    long size = (long) pages() * BoltFormat.PAGE_BYTES;
    long unused = size - usedBytes;
    return count < (leaf ? 1 : 2) || needed <= unused || (leaf && unused > size / UNUSED_DIVISOR);
  }

  void add(byte[] key, byte[] value, int valueBytes) {
    take(key, valueBytes);
    if (values != null) {
      values.add(value);
    }
  }

  void add(byte[] key, long childPage) {
    take(key, 0);
    if (children != null) {
      children.add(childPage);
    }
  }

  private void take(byte[] key, int valueBytes) {
    if (count == 0) {
      firstKey = key;
    }
    count++;
    usedBytes += BoltFormat.ELEMENT_BYTES + (long) key.length + valueBytes;
    if (usedBytes > Integer.MAX_VALUE - BoltFormat.PAGE_BYTES) {
      throw new IllegalArgumentException("a record of " + usedBytes + " bytes is too large");
    }
    if (keys != null) {
      keys.add(key);
    }
  }

  /** The number of pages of the node. */
  int pages() {
    return (int) ((usedBytes + BoltFormat.PAGE_BYTES - 1) / BoltFormat.PAGE_BYTES);
  }

  void clear() {
    count = 0;
    usedBytes = BoltFormat.PAGE_HEADER_BYTES;
    firstKey = null;
    if (keys != null) {
      keys.clear();
      (leaf ? values : children).clear();
    }
  }

  /**
   * Encodes the node's pages.
   *
   * @param page the number of the first one
   */
  void encode(long page, PageSink sink) {
    ByteBuffer out = sink.append(pages() * BoltFormat.PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    BoltFormat.header(out, page, leaf ? BoltFormat.LEAF : BoltFormat.BRANCH, count, pages() - 1);
    int element = BoltFormat.PAGE_HEADER_BYTES;
    int data = element + count * BoltFormat.ELEMENT_BYTES;
    for (int i = 0; i < count; i++) {
      byte[] key = keys.get(i);
      if (leaf) {
        byte[] value = values.get(i);
        out.putInt(element, 0);
        out.putInt(element + 4, data - element);
        out.putInt(element + 8, key.length);
        out.putInt(element + 12, value.length);
        out.put(data + key.length, value);
        out.put(data, key);
        data += key.length + value.length;
      } else {
        out.putInt(element, data - element);
        out.putInt(element + 4, key.length);
        out.putLong(element + 8, children.get(i));
        out.put(data, key);
        data += key.length;
      }
      element += BoltFormat.ELEMENT_BYTES;
    }
  }
}
