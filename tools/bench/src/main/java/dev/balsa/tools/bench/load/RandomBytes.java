package dev.balsa.tools.bench.load;

import java.util.SplittableRandom;

/**
 * Incompressible bytes, for a load that must fill a disk. Each call uses a different part of a
 * shared pool, so a value costs only a copy.
 */
final class RandomBytes {
  private static final int STRETCHES = 1 << 16;

  private final byte[] pool;
  private final SplittableRandom random;

  RandomBytes(int maxLength, long seed) {
    random = new SplittableRandom(seed);
    pool = new byte[maxLength + STRETCHES];
    random.nextBytes(pool);
  }

  /** Fills a part of an array; each call gives different bytes. */
  void fill(byte[] target, int offset, int length) {
    System.arraycopy(pool, random.nextInt(STRETCHES), target, offset, length);
  }
}
