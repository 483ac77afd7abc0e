package dev.balsa.mvcc;

import java.util.List;

/**
 * A list of keys in wire format: each version is framed as field 2 of a message, as in a {@code
 * RangeResponse}. Immutable and thread-safe.
 *
 * <pre>
 *   12 LEN stored bytes | 12 LEN stored bytes | ...      the concatenated parts
 * </pre>
 *
 * @param parts slices of arrays that belong to the store; must not be modified
 * @param bytes total length of all parts
 * @param keys number of versions in them
 * @param more whether the limit left out keys
 * @param count keys in the range at the revision read, before the limit
 * @param revision the current revision when the list was made
 * @param next the first key that was left out, at which the next list continues; null if there is
 *     none. Must not be modified
 */
@SuppressWarnings("ArrayRecordComponent")
public record EncodedRange(
    List<Part> parts, long bytes, long keys, boolean more, long count, long revision, byte[] next) {

  /** Whether this is only the start of a list that was too long, and has no count. */
  public boolean isPartial() {
    return next != null && !more;
  }

  /**
   * A slice of an array.
   *
   * @param bytes the array; not a copy
   * @param offset where the slice begins
   * @param length its length in bytes
   */
  public record Part(byte[] bytes, int offset, int length) {}
}
