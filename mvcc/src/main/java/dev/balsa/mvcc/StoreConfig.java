package dev.balsa.mvcc;

import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Settings of a {@link Store}.
 *
 * @param recentValues the number of current versions cached on the heap, so that reading them needs
 *     no native call; a power of two, 4 or more
 * @param recentValueMaxBytes versions larger than this are not cached
 * @param recentBytesMax the maximum total size of these cached versions
 * @param listedBytesMax the maximum total size of versions cached for lists, in addition
 * @param rebuildProgress called regularly with the number of records read while the index is
 *     rebuilt
 */
public record StoreConfig(
    int recentValues,
    int recentValueMaxBytes,
    long recentBytesMax,
    long listedBytesMax,
    LongConsumer rebuildProgress) {

  private static final int VALUE_MAX_BYTES = 4_096;
  private static final int MAX_SLOTS = 1 << 17;
  private static final long MAX_BYTES = 64L << 20;

  /**
   * Recent versions may take {@code 1 / HEAP_DIVISOR} of the heap, and versions cached for lists
   * the same amount.
   */
  private static final int HEAP_DIVISOR = 16;

  /** Bytes per slot of the cache, assuming small versions. */
  private static final int BYTES_PER_SLOT = 512;

  /** 16,384 versions of up to 4 KiB each, 8 MiB in all, and 8 MiB for lists. */
  public static final StoreConfig DEFAULT =
      new StoreConfig(16_384, VALUE_MAX_BYTES, 8L << 20, 8L << 20, records -> {});

  public StoreConfig {
    Objects.requireNonNull(rebuildProgress, "rebuildProgress");
    if (recentValues < 4 || Integer.bitCount(recentValues) != 1) {
      throw new IllegalArgumentException(
          "recentValues must be a power of two, 4 or more, not " + recentValues);
    }
  }

  /** Settings whose size limit allows all slots to be full, with the same limit for lists. */
  public StoreConfig(int recentValues, int recentValueMaxBytes, LongConsumer rebuildProgress) {
    this(
        recentValues,
        recentValueMaxBytes,
        (long) recentValues * recentValueMaxBytes,
        (long) recentValues * recentValueMaxBytes,
        rebuildProgress);
  }

  /**
   * Settings for a process with this maximum heap: a sixteenth of it for recent versions, at most
   * 64 MiB and 131,072 versions, and as many bytes for lists.
   */
  public static StoreConfig forHeap(long maxHeapBytes) {
    long bytes = Math.min(MAX_BYTES, maxHeapBytes / HEAP_DIVISOR);
    long slots = Math.min(MAX_SLOTS, Math.max(4, bytes / BYTES_PER_SLOT));
    int powerOfTwo = (int) Long.highestOneBit(slots);
    return new StoreConfig(powerOfTwo, VALUE_MAX_BYTES, bytes, bytes, records -> {});
  }

  public StoreConfig withRebuildProgress(LongConsumer progress) {
    return new StoreConfig(
        recentValues, recentValueMaxBytes, recentBytesMax, listedBytesMax, progress);
  }
}
