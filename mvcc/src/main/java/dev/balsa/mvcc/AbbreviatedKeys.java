package dev.balsa.mvcc;

import java.util.Arrays;

/**
 * Abbreviates the sorted keys of a node to their common prefix and the next four bytes of each. A
 * search then reads one small array instead of keys that are scattered over the heap, each a cache
 * miss. Only keys with the same abbreviation have to be compared in full.
 */
final class AbbreviatedKeys {

  private AbbreviatedKeys() {}

  /** The common prefix of two keys, which is that of all keys between them. */
  static byte[] commonPrefix(byte[] first, byte[] last) {
    int length = Arrays.mismatch(first, last);
    return length < 0 ? first : Arrays.copyOf(first, length);
  }

  /** Four bytes of a key, padded with zeros. A greater key never has a smaller abbreviation. */
  static int of(byte[] key, int prefixLength) {
    int bytes = 0;
    for (int i = prefixLength; i < prefixLength + Integer.BYTES; i++) {
      bytes = bytes << Byte.SIZE | (i < key.length ? key[i] & 0xff : 0);
    }
    return bytes ^ Integer.MIN_VALUE;
  }

  /** Whether a key is below (negative) or above (positive) all keys with a prefix, or has it. */
  static int compareWithPrefix(byte[] key, byte[] prefix) {
    return Arrays.compareUnsigned(
        key, 0, Math.min(key.length, prefix.length), prefix, 0, prefix.length);
  }
}
