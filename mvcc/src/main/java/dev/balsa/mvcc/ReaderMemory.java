package dev.balsa.mvcc;

/** The heap that a store takes for its readers, beside its {@link HeapUsage}. Any thread. */
public final class ReaderMemory {
  private ReaderMemory() {}

  /** The cached values. */
  public static long cacheBytes(Store store) {
    return store.view().values().cacheBytes();
  }

  /** The parts of old indexes that a compaction could not free, because they are being read. */
  public static long pinnedBytes(Store store) {
    return store.view().pins().pinnedBytes();
  }
}
