package dev.balsa.mvcc;

import java.util.Arrays;
import java.util.Objects;

/**
 * One key, or an interval of keys in unsigned byte order.
 *
 * <p>The arrays are passed on without a copy and must not be modified after construction.
 *
 * @param key the key, or the first key of the interval
 * @param end null for a single key; an empty array for no upper bound; otherwise the exclusive
 *     upper bound
 */
public record KeyRange(byte[] key, byte[] end) {

  private static final byte[] UNBOUNDED = {};

  public KeyRange {
    Objects.requireNonNull(key, "key");
  }

  /**
   * The range of etcd's request fields {@code key} and {@code range_end}: without an end it is one
   * key, a single zero byte means "from key on".
   */
  public static KeyRange of(byte[] key, byte[] rangeEnd) {
    if (rangeEnd == null || rangeEnd.length == 0) {
      return single(key);
    }
    return new KeyRange(key, rangeEnd.length == 1 && rangeEnd[0] == 0 ? UNBOUNDED : rangeEnd);
  }

  /** Exactly one key. */
  public static KeyRange single(byte[] key) {
    return new KeyRange(key, null);
  }

  /** Every key that is equal to or greater than {@code key}. */
  public static KeyRange from(byte[] key) {
    return new KeyRange(key, UNBOUNDED);
  }

  /** Every key that starts with {@code prefix}; an empty prefix means all keys. */
  public static KeyRange prefix(byte[] prefix) {
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (prefix[i] != (byte) 0xff) {
        byte[] end = Arrays.copyOf(prefix, i + 1);
        end[i]++;
        return new KeyRange(prefix, end);
      }
    }
    return from(prefix);
  }

  /** Whether the range is a single key rather than an interval. */
  public boolean isSingle() {
    return end == null;
  }

  /** Whether the range has no upper bound. */
  public boolean isUnbounded() {
    return end != null && end.length == 0;
  }

  /** Whether the range cannot contain any key: the interval ends at or before its start. */
  public boolean isEmpty() {
    return end != null && end.length > 0 && Arrays.compareUnsigned(key, end) >= 0;
  }

  /** Whether {@code other} is in the range. */
  public boolean contains(byte[] other) {
    if (end == null) {
      return Arrays.equals(key, other);
    }
    return Arrays.compareUnsigned(key, other) <= 0
        && (end.length == 0 || Arrays.compareUnsigned(other, end) < 0);
  }

  /** Whether any key is in both ranges. */
  public boolean overlaps(KeyRange other) {
    return !isEmpty() && !other.isEmpty() && (contains(other.key) || other.contains(key));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRange that
        && Arrays.equals(key, that.key)
        && Arrays.equals(end, that.end);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(key) + Arrays.hashCode(end);
  }

  @Override
  public String toString() {
    String from = PrintableBytes.of(key);
    return end == null
        ? from
        : "[" + from + ", " + (end.length == 0 ? "..." : PrintableBytes.of(end)) + ")";
  }
}
