package dev.balsa.raft;

import java.util.Map;
import java.util.TreeMap;

/**
 * The terms of the entries that have left the memory. An index and a term identify an entry, so
 * they tell a committed entry on disk from one that was overwritten later.
 */
final class TermHistory {

  private static final int MAX_TERMS = 1_024;

  /** Each term by the first index that is known to have it. Never empty. */
  private final TreeMap<Long, Long> terms = new TreeMap<>();

  TermHistory(SnapshotMetadata start) {
    terms.put(start.index(), start.term());
  }

  /** Notes an entry that follows all earlier ones; only the first of each term matters. */
  void add(long index, long term) {
    if (term != terms.lastEntry().getValue()) {
      terms.put(index, term);
      if (terms.size() > MAX_TERMS) {
        terms.pollFirstEntry();
      }
    }
  }

  /** The lowest index whose term is known. */
  long firstIndex() {
    return terms.firstKey();
  }

  long termAt(long index) {
    return terms.floorEntry(index).getValue();
  }

  /** The largest index up to {@code index} whose term is at most {@code term}, or unknown. */
  long lastIndexWithTermAtMost(long index, long term) {
    long candidate = index;
    for (Map.Entry<Long, Long> run = terms.floorEntry(candidate);
        run != null && run.getValue() > term;
        run = terms.floorEntry(candidate)) {
      candidate = run.getKey() - 1;
    }
    return candidate;
  }
}
