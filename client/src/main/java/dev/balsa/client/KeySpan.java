package dev.balsa.client;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * An estimate of how far the next page of a range reaches. It reads the first {@code length} bytes
 * of keys as numbers, and assumes that the next keys are as dense as the last.
 *
 * @param growthBits by how many bits the distance grows if it was too short. They double each time,
 *     so that a few requests cross any gap between keys.
 */
record KeySpan(BigInteger distance, int length, int growthBits) {

  /** Bounds the end of a range, so that a request holds at most one very long key. */
  private static final int MAX_LENGTH = 1_024;

  /** Returns a span for four pages like the one with these first and last keys. */
  static KeySpan ofPage(Bytes first, Bytes last) {
    int length = Math.min(MAX_LENGTH, Math.max(first.size(), last.size()));
    BigInteger page = number(last, length).subtract(number(first, length)).add(BigInteger.ONE);
    return new KeySpan(page.shiftLeft(2), length, 4);
  }

  KeySpan wider() {
    return new KeySpan(distance.shiftLeft(growthBits), length, 2 * growthBits);
  }

  /** Returns the end of the span that begins at a key; null if that is beyond all keys. */
  Bytes endFrom(Bytes key) {
    BigInteger end = number(key, length).add(distance);
    int bits = length * Byte.SIZE;
    // A leading 1 bit preserves leading zero bytes; its own byte is dropped.
    return end.bitLength() > bits ? null : Bytes.wrap(end.setBit(bits).toByteArray()).from(1);
  }

  private static BigInteger number(Bytes key, int length) {
    return new BigInteger(1, Arrays.copyOf(key.toByteArray(), length));
  }
}
