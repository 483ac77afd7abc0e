package dev.balsa.server.platform.env;

/** The part of the heap from which the limits on requests and responses under way are derived. */
public final class RequestHeap {
  /**
   * What a member takes at any heap size: classes, buffers of single large entries, and the regions
   * that G1 rounds them up to. In a small heap, fractions of the whole would leave no room for it.
   */
  private static final long FIXED_BYTES = 48 << 20;

  private RequestHeap() {}

  /** For this JVM. */
  public static long bytes() {
    long heap = Runtime.getRuntime().maxMemory();
    return Math.max(heap / 2, heap - FIXED_BYTES);
  }
}
