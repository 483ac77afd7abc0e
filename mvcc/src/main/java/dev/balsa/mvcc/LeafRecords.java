package dev.balsa.mvcc;

import java.util.Arrays;

/** The records of a new {@link IndexLeaf}, added in key order, and their sums. Not thread-safe. */
final class LeafRecords {

  /** A longer history stays an object, so that reading a busy key does not decode all of it. */
  private static final int MAX_PACKED_ENTRIES = 12;

  private static final int USUAL_BYTES = 1024;

  final IndexEncoder out = new IndexEncoder(USUAL_BYTES);
  byte[] firstKey = {};

  /** By slot, the histories that are not packed; null if there are none. */
  KeyHistory[] longHistories;

  int size;
  long keyBytes;
  int live;
  int unsettled;
  long newest;
  long liveSince;

  /**
   * Adds a record.
   *
   * @param key begins with the key; not kept
   * @param shared how many bytes the key has in common with the one before it, or fewer
   */
  void add(byte[] key, int length, int shared, KeyHistory history) {
    if (size == 0) {
      firstKey = Arrays.copyOf(key, length);
    }
    out.key(key, length, size == 0 ? 0 : shared);
    putHistory(out, history);
    if (history.size() > MAX_PACKED_ENTRIES) {
      longHistories = longHistories == null ? new KeyHistory[IndexNode.MAX_SIZE] : longHistories;
      longHistories[size] = history;
    }
    size++;
    keyBytes += length;
    live += history.isLive() ? 1 : 0;
    unsettled += history.isSettled() ? 0 : 1;
    newest = Math.max(newest, history.main(history.last()));
    liveSince = Math.max(liveSince, history.lastCreatedOrDeleted());
  }

  /** A history after its length, which is 0 if it is too long to be packed. */
  static void putHistory(IndexEncoder out, KeyHistory history) {
    int lengthAt = out.length();
    out.skip(1);
    if (history.size() <= MAX_PACKED_ENTRIES) {
      out.history(history, history.size());
    }
    out.bytes()[lengthAt] = (byte) (out.length() - lengthAt - 1);
  }
}
