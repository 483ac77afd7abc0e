package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A set of keys, as half-open intervals that neither overlap nor touch. Immutable.
 *
 * <pre>
 *   granted     [a, c)  [b, d)  [d, f)  "m"        [x, everything)
 *   kept        [a, f)                  [m, m\0)   [x, open)
 *
 *   [b, e) is covered, although no grant covers it alone; [e, g) is not
 * </pre>
 *
 * @param begins Ascending.
 * @param ends Exclusive; null for no end.
 */
record KeyIntervals(byte[][] begins, byte[][] ends) {

  private static final byte[] NOTHING = {};

  /** Whether a range of the API has no end. */
  static boolean isOpen(ByteString rangeEnd) {
    return rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
  }

  /**
   * Whether all keys of a request are in the set. A range whose end is not after its start has no
   * keys; then its first key must be in the set, as in etcd.
   *
   * <p>With several permissions, etcd's answer for a range that ends before its start also depends
   * on the shape of its interval tree: some are rejected.
   *
   * @param rangeEnd as in the API: empty for one key, one zero byte for no end
   */
  boolean covers(ByteString key, ByteString rangeEnd) {
    boolean keyless = !rangeEnd.isEmpty() && !isOpen(rangeEnd) && compare(rangeEnd, key) <= 0;
    return coversBounds(key, keyless ? ByteString.EMPTY : rangeEnd);
  }

  /**
   * The same by the rule for logs created by Balsa, where a range without keys must have both its
   * bounds in the set, and must end after the start of the set's interval.
   */
  boolean coversBounds(ByteString key, ByteString rangeEnd) {
    int at = lastBeginUpTo(key);
    if (at < 0 || (ends[at] != null && compare(key, ends[at]) >= 0)) {
      return false;
    } else if (rangeEnd.isEmpty() || ends[at] == null) {
      return rangeEnd.isEmpty() || isOpen(rangeEnd) || compare(rangeEnd, begins[at]) > 0;
    }
    return !isOpen(rangeEnd)
        && compare(rangeEnd, ends[at]) <= 0
        && compare(rangeEnd, begins[at]) > 0;
  }

  /** The number of intervals. */
  int size() {
    return begins.length;
  }

  /** The interval of the union of some sets that contains or touches a key; it may be empty. */
  static KeyIntervals around(ByteString key, List<KeyIntervals> sets) {
    byte[] begin = key.toByteArray();
    byte[] end = begin;
    for (boolean grown = true; grown; ) {
      grown = false;
      for (KeyIntervals set : sets) {
        int before = set.touching(begin);
        if (before >= 0 && !Arrays.equals(set.begins[before], begin)) {
          begin = set.begins[before];
          grown = true;
        }
        int after = end == null ? -1 : set.touching(end);
        if (after >= 0 && !Arrays.equals(set.ends[after], end)) {
          end = set.ends[after];
          grown = true;
        }
      }
    }
    return new KeyIntervals(new byte[][] {begin}, new byte[][] {end});
  }

  /** The index of the interval that contains a key or ends at it; -1 if there is none. */
  private int touching(byte[] key) {
    int at = lastBeginUpTo(UnsafeByteOperations.unsafeWrap(key));
    return at >= 0 && (ends[at] == null || Arrays.compareUnsigned(key, ends[at]) <= 0) ? at : -1;
  }

  /** The index of the last interval that starts at or before the key; -1 if there is none. */
  private int lastBeginUpTo(ByteString key) {
    int low = 0;
    int high = begins.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (compare(key, begins[middle]) >= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  private static int compare(ByteString a, ByteString b) {
    return ByteString.unsignedLexicographicalComparator().compare(a, b);
  }

  private static int compare(ByteString a, byte[] b) {
    int common = Math.min(a.size(), b.length);
    for (int i = 0; i < common; i++) {
      int difference = (a.byteAt(i) & 0xff) - (b[i] & 0xff);
      if (difference != 0) {
        return difference;
      }
    }
    return a.size() - b.length;
  }

  /** Merges intervals, which may overlap and be added in any order. */
  static final class Builder {

    private record Interval(byte[] begin, byte[] end) {}

    private final List<Interval> intervals = new ArrayList<>();

    /** Adds a range of the API; one that ends before its start adds nothing. */
    void add(ByteString key, ByteString rangeEnd) {
      byte[] begin = key.toByteArray();
      if (rangeEnd.isEmpty()) {
        intervals.add(new Interval(begin, Arrays.copyOf(begin, begin.length + 1)));
      } else if (isOpen(rangeEnd)) {
        intervals.add(new Interval(begin, null));
      } else if (compare(rangeEnd, begin) > 0) {
        intervals.add(new Interval(begin, rangeEnd.toByteArray()));
      }
    }

    /** Adds the intervals of a set, without copying their bounds. */
    void addAll(KeyIntervals set) {
      for (int i = 0; i < set.size(); i++) {
        intervals.add(new Interval(set.begins[i], set.ends[i]));
      }
    }

    KeyIntervals build() {
      intervals.sort((a, b) -> Arrays.compareUnsigned(a.begin(), b.begin()));
      List<byte[]> begins = new ArrayList<>();
      List<byte[]> ends = new ArrayList<>();
      byte[] reached = NOTHING;
      for (Interval next : intervals) {
        if (!begins.isEmpty() && (reached == null || compareKeys(next.begin(), reached) <= 0)) {
          reached = later(reached, next.end());
          ends.set(ends.size() - 1, reached);
        } else {
          begins.add(next.begin());
          reached = next.end();
          ends.add(reached);
        }
      }
      return new KeyIntervals(begins.toArray(new byte[0][]), ends.toArray(new byte[0][]));
    }

    private static int compareKeys(byte[] a, byte[] b) {
      return Arrays.compareUnsigned(a, b);
    }

    private static byte[] later(byte[] a, byte[] b) {
      return a == null || b == null ? null : compareKeys(a, b) >= 0 ? a : b;
    }
  }
}
