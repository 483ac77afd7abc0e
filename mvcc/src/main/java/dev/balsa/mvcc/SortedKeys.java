package dev.balsa.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The keys of a range in the order of a revision, the version or the value; equal ones in key
 * order. Only a window of them is in memory: each pass over the range selects the smallest keys
 * after the previous window. Not thread-safe.
 */
final class SortedKeys {

  /** The heap of a {@link Hit} without the contents of its arrays. */
  private static final int HIT_BYTES = 88;

  private static final int MIN_PREFIX_BYTES = 32;

  /** A small limit lets at least this many keys gather between two sorts. */
  private static final int MIN_UNSORTED = 64;

  /**
   * A key with what it is sorted by.
   *
   * @param number the revision or version; for values, their length
   * @param prefix the beginning of the value; null for other sorts
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Hit(byte[] key, long main, int sub, long number, byte[] prefix) {
    long bytes() {
      return (long) HIT_BYTES + key.length + (prefix == null ? 0 : prefix.length);
    }
  }

  private final RangeRead read;
  private final long maxBytes;
  private List<Hit> window = List.of();

  /** The position of the window's first key in the whole order. */
  private long start;

  private boolean isLastWindow;

  /**
   * @param maxBytes the size of a window; a pass needs twice as much
   */
  SortedKeys(RangeRead read, long maxBytes) {
    this.read = read;
    this.maxBytes = maxBytes;
  }

  /** Whether {@link #keyAt} needs no pass for this position. */
  boolean knows(long position) {
    return isLastWindow || position < start + window.size();
  }

  /**
   * The key at a position of the order; null beyond the end.
   *
   * @param position in the window, or directly after it
   */
  byte[] keyAt(long position, RangeReader state) {
    if (!knows(position)) {
      Pass pass =
          new Pass(state, position, window.isEmpty() ? null : window.get(window.size() - 1));
      read.visit(state.index(), read.op().range(), false, pass::offer);
      pass.cut();
      window = pass.hits;
      start = position;
      isLastWindow = pass.bound == null;
    }
    return position < start + window.size() ? window.get((int) (position - start)).key : null;
  }

  /** The selection of one window. */
  private final class Pass {
    private final RangeReader state;
    private final Hit after;

    /** One more than the limit leaves, which shows whether there are more. */
    private final long wanted;

    private final int prefixBytes;
    private final List<Hit> hits = new ArrayList<>();
    private long bytes;
    private long visited;

    /** The last key that is known to fit into the window; null while all do. */
    private Hit bound;

    /** The two values that were compared last: a sort compares one key with several others. */
    private final Hit[] loadedHits = new Hit[2];

    private final KeyValue[] loaded = new KeyValue[2];

    Pass(RangeReader state, long position, Hit after) {
      this.state = state;
      this.after = after;
      this.wanted = Math.min(read.limit() - position, Integer.MAX_VALUE) + 1;
      long keys = read.op().target() == SortTarget.VALUE ? read.count(state.index()) : 0;
      long share = maxBytes / Math.max(1, Math.min(keys, wanted)) - 2L * HIT_BYTES;
      this.prefixBytes = (int) Math.max(MIN_PREFIX_BYTES, Math.min(share, Integer.MAX_VALUE));
    }

    boolean offer(IndexEntry entry) {
      int position = read.selected(entry.history());
      if (position < 0) {
        return true;
      }
      Hit hit = hit(entry, position);
      if ((after == null || compare(hit, after) > 0)
          && (bound == null || compare(hit, bound) < 0)) {
        hits.add(hit);
        bytes += hit.bytes();
        if (bytes / 2 > maxBytes || hits.size() > 2 * wanted + MIN_UNSORTED) {
          cut();
        }
      }
      // A peculiarity of etcd that clients can observe: without a sort order and without filters,
      // it sorts only the first keys, one more than the limit.
      return read.op().order() != SortOrder.NONE
          || read.op().hasRevisionFilters()
          || ++visited <= read.limit();
    }

    private Hit hit(IndexEntry entry, int position) {
      KeyHistory history = entry.history();
      long main = history.main(position);
      int sub = history.sub(position);
      if (read.op().target() == SortTarget.VALUE) {
        KeyValue kv = state.values().value(entry, position);
        int end = kv.valueOffset() + Math.min(kv.valueLength(), prefixBytes);
        byte[] prefix = Arrays.copyOfRange(kv.wire(), kv.valueOffset(), end);
        return new Hit(entry.key(), main, sub, kv.valueLength(), prefix);
      }
      long number =
          switch (read.op().target()) {
            case VERSION -> history.version(position);
            case CREATE -> history.createRevision(position);
            default -> main;
          };
      return new Hit(entry.key(), main, sub, number, null);
    }

    /** Sorts the keys, and drops those beyond the window. */
    void cut() {
      hits.sort(this::compare);
      int kept = 0;
      for (bytes = 0; kept < hits.size() && kept < wanted && (kept == 0 || bytes < maxBytes); ) {
        bytes += hits.get(kept++).bytes();
      }
      if (kept < hits.size()) {
        hits.subList(kept, hits.size()).clear();
        bound = hits.get(kept - 1);
      }
    }

    private int compare(Hit a, Hit b) {
      int order = a.prefix == null ? Long.compare(a.number, b.number) : compareValues(a, b);
      if (order == 0) {
        return Arrays.compareUnsigned(a.key, b.key);
      }
      return read.op().order() == SortOrder.DESCEND ? -Integer.signum(order) : order;
    }

    private int compareValues(Hit a, Hit b) {
      int common = Math.min(a.prefix.length, b.prefix.length);
      int order = Arrays.compareUnsigned(a.prefix, 0, common, b.prefix, 0, common);
      if (order != 0) {
        return order;
      }
      return common == Math.min(a.number, b.number)
          ? Long.compare(a.number, b.number)
          : load(a, 0).compareValue(load(b, 1));
    }

    @SuppressWarnings("ReferenceEquality") // a cache
    private KeyValue load(Hit hit, int slot) {
      if (loadedHits[slot] != hit) {
        loaded[slot] = state.values().value(hit.key, hit.main, hit.sub);
        loadedHits[slot] = hit;
      }
      return loaded[slot];
    }
  }
}
