package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * Encodes keys and histories into a growing array, for leaves and for the saved index alike. Not
 * thread-safe.
 *
 * <pre>
 *   key       n bytes shared with the key before, n bytes of its own, these bytes      n is a varint
 *   history   n entries &lt;&lt; 2 | has predecessors &lt;&lt; 1 | has subs
 *             [predecessors: n create revision, n version of the first entry]
 *             each entry: n main revisions since the entry before &lt;&lt; 1 | is a tombstone  [subs: n sub]
 * </pre>
 */
final class IndexEncoder {

  /** Flag in the header of a history: its entries have sub revisions. */
  static final int HAS_SUBS = 1;

  /** Flag in the header of a history: it does not begin with the key's first put. */
  static final int HAS_EARLIER_VERSIONS = 2;

  static final int FLAG_BITS = 2;

  private static final int MAX_NUMBER_BYTES = 10;
  private static final byte[] NO_KEY = {};

  private byte[] bytes;
  private int length;
  private byte[] lastKey = NO_KEY;

  IndexEncoder(int capacity) {
    bytes = new byte[capacity];
  }

  /** The array, which a later call may replace. */
  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  /** Starts again, without a previous key. */
  void clear() {
    length = 0;
    lastKey = NO_KEY;
  }

  /** Leaves room for bytes that the caller fills in. */
  void skip(int count) {
    reserve(count);
    length += count;
  }

  void key(byte[] key) {
    int mismatch = Arrays.mismatch(lastKey, key);
    key(key, key.length, mismatch < 0 ? key.length : mismatch);
    lastKey = key;
  }

  /** The key at the start of an array, with {@code shared} bytes in common with the one before. */
  void key(byte[] key, int keyLength, int shared) {
    int own = keyLength - shared;
    number(shared);
    number(own);
    skip(own);
    System.arraycopy(key, shared, bytes, length - own, own);
  }

  /** The first {@code size} entries of a history. */
  void history(KeyHistory history, int size) {
    boolean subs = hasSubs(history, size);
    boolean deleted = history.isTombstone(0);
    boolean earlierVersions =
        deleted || history.version(0) != 1 || history.createRevision(0) != history.main(0);
    long flags = (subs ? HAS_SUBS : 0) | (earlierVersions ? HAS_EARLIER_VERSIONS : 0);
    number((long) size << FLAG_BITS | flags);
    if (earlierVersions) {
      number(deleted ? 0 : history.createRevision(0));
      number(deleted ? 0 : history.version(0));
    }
    long before = 0;
    for (int i = 0; i < size; i++) {
      long main = history.main(i);
      number((main - before) << 1 | (history.isTombstone(i) ? 1 : 0));
      before = main;
      if (subs) {
        number(history.sub(i));
      }
    }
  }

  private static boolean hasSubs(KeyHistory history, int size) {
    for (int i = 0; i < size; i++) {
      if (history.sub(i) != 0) {
        return true;
      }
    }
    return false;
  }

  void number(long value) {
    reserve(MAX_NUMBER_BYTES);
    length = ProtoEncoding.putVarint(bytes, length, value);
  }

  private void reserve(int more) {
    if (bytes.length - length < more) {
      long wanted = Math.max(Math.addExact(length, more), bytes.length * 2L);
      bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, Integer.MAX_VALUE - 8));
    }
  }
}
