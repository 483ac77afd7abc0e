package dev.balsa.mvcc;

import java.util.Arrays;

/** Reads what an {@link IndexEncoder} wrote. Not thread-safe. */
final class IndexDecoder {

  /** The bytes are not a valid encoding; the message names the part. */
  static final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedException(String part) {
      super(part);
    }
  }

  private static final byte[] NO_KEY = {};

  private byte[] bytes;
  private int end;
  private int at;

  private byte[] key = NO_KEY;
  private int keyLength;

  IndexDecoder(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.at = from;
    this.end = to;
  }

  boolean hasMore() {
    return at < end;
  }

  void skip(int count) {
    at += count;
  }

  int unsignedByte() {
    return bytes[at++] & 0xff;
  }

  /** Continues with other bytes, after the current key. */
  void continueWith(byte[] next, int length) {
    bytes = next;
    at = 0;
    end = length;
  }

  /**
   * Reads a key, which becomes the current one.
   *
   * @param mustAscend whether it is an error if the key is not greater than the one before
   * @return how many bytes it has taken from the key before
   */
  int nextKey(boolean mustAscend) {
    long shared = number();
    long own = number();
    if (shared < 0 || shared > keyLength || own < 0 || own > end - at) {
      throw new MalformedException("a key");
    } else if (mustAscend && !ascends((int) shared, (int) own)) {
      throw new MalformedException("the key order");
    }
    keyLength = (int) (shared + own);
    if (key.length < keyLength) {
      key = Arrays.copyOf(key, keyLength);
    }
    System.arraycopy(bytes, at, key, (int) shared, (int) own);
    at += (int) own;
    return (int) shared;
  }

  private boolean ascends(int shared, int own) {
    return Arrays.compareUnsigned(key, shared, keyLength, bytes, at, at + own) < 0;
  }

  /** An array that begins with the current key, until the next one is read. */
  byte[] keyBuffer() {
    return key;
  }

  int keyLength() {
    return keyLength;
  }

  /** A copy of the current key. */
  byte[] key() {
    return Arrays.copyOf(key, keyLength);
  }

  /** Compares the current key with another. */
  int compareKey(byte[] other) {
    return Arrays.compareUnsigned(key, 0, keyLength, other, 0, other.length);
  }

  /**
   * Searches the records of an {@link IndexLeaf} for a key and stops after it. Keys are not
   * assembled: one that shares more with its predecessor than that did with the wanted key differs
   * from the wanted key in the same byte.
   *
   * @return the number of the record; if there is none, {@code -1 - n}, where n is the length of
   *     the prefix that the last key shares with the wanted one
   */
  int seek(byte[] wanted) {
    int matched = 0;
    int next = at;
    for (int slot = 0; next < end; slot++) {
      int shared = bytes[next];
      int own = bytes[next + 1];
      int from = next + 2;
      if ((shared | own) < 0) { // rarely, a length takes more than one byte
        at = next;
        shared = (int) number();
        own = (int) number();
        from = at;
      }
      next = from + own;
      if (shared <= matched) {
        matched = shared;
        while (from < next && matched < wanted.length && bytes[from] == wanted[matched]) {
          from++;
          matched++;
        }
        if (from == next && matched == wanted.length) {
          at = next;
          return slot;
        }
      }
      next += 1 + (bytes[next] & 0xff);
    }
    return -1 - matched;
  }

  KeyHistory history() {
    long head = number();
    long size = head >>> IndexEncoder.FLAG_BITS;
    if (size < 1 || size > end - at) {
      throw new MalformedException("a key history");
    }
    boolean hasSubs = (head & IndexEncoder.HAS_SUBS) != 0;
    boolean earlierVersions = (head & IndexEncoder.HAS_EARLIER_VERSIONS) != 0;
    long create = earlierVersions ? number() : 0;
    long version = earlierVersions ? number() : 1;
    if (size == 1) {
      long step = number();
      long main = step >>> 1;
      int sub = hasSubs ? (int) number() : 0;
      return KeyHistory.of(main, sub, (step & 1) != 0, earlierVersions ? create : main, version);
    }
    // With room for one more entry, because a put decodes a history in order to extend it.
    long[] mains = new long[(int) size + 1];
    int[] subs = hasSubs ? new int[mains.length] : null;
    long main = 0;
    for (int i = 0; i < size; i++) {
      long step = number();
      main += step >>> 1;
      mains[i] = (step & 1) == 0 ? main : main | KeyVersions.TOMBSTONE;
      if (hasSubs) {
        subs[i] = (int) number();
      }
    }
    return KeyVersions.of(mains, subs, (int) size, earlierVersions ? create : mains[0], version);
  }

  long number() {
    if (at < end && bytes[at] >= 0) {
      return bytes[at++];
    }
    long value = 0;
    for (int shift = 0; at < end && shift < Long.SIZE; shift += 7) {
      byte next = bytes[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new MalformedException("a number");
  }
}
