package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.List;

/** Builds a tree from keys in ascending order, bottom-up, without searching or splitting. */
final class IndexBuilder {

  /** Leaves keep some free slots, so that later insertions do not split every one of them. */
  private static final int KEYS_FILLED = IndexNode.MAX_SIZE * 7 / 8;

  private final List<IndexNode> leaves = new ArrayList<>();
  private final List<IndexEntry> waiting = new ArrayList<>();
  private long entries;
  private long liveSum;

  void add(byte[] key, KeyHistory history) {
    entries += history.size();
    liveSum += history.liveHash();
    waiting.add(new IndexEntry(key, history));
    if (waiting.size() == KEYS_FILLED) {
      pack();
    }
  }

  private void pack() {
    leaves.addAll(IndexLeaf.pack(waiting));
    waiting.clear();
  }

  /** The complete index; nothing may be added afterwards. */
  KeyIndex build() {
    pack();
    return new KeyIndex(leaves, entries, liveSum);
  }
}
