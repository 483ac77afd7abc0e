package dev.balsa.server.platform.memory;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The only place where the server asks the JVM about the size of its heap. */
public final class JvmHeap {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int BLOCKS_PER_CHECK = 16;

  private JvmHeap() {}

  /** The size to which the heap may grow. */
  public static long maxBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** The room that the heap is sure to have: garbage counts as used. */
  public static long freeBytes() {
    Runtime jvm = Runtime.getRuntime();
    return maxBytes() - jvm.totalMemory() + jvm.freeMemory();
  }

  /**
   * Whether so much more fits into an application's heap. If the JVM's figures say no, it asks for
   * a collection. Even then they count soft references, and garbage if the JVM ignores the request
   * or collects concurrently. So the last step before a refusal is to try.
   */
  public static boolean hasRoom(long bytes) {
    if (freeBytes() >= bytes) {
      return true;
    }
    System.gc();
    return freeBytes() >= bytes || canAllocate(bytes);
  }

  /**
   * Takes so much for a moment, which may clear all soft references. The collection that clears
   * others takes these blocks, too, hence the second attempt.
   */
  public static boolean canAllocate(long bytes) {
    return IntStream.range(0, 2).anyMatch(attempt -> holdsSoftly(bytes));
  }

  /**
   * The collector takes the blocks back before any thread gets an {@link OutOfMemoryError}. It
   * begins with those that have not been used lately, so all of them are checked, which uses them.
   */
  private static boolean holdsSoftly(long bytes) {
    List<SoftReference<byte[]>> blocks = new ArrayList<>();
    try {
      for (long left = bytes; left > 0; left -= BLOCK_BYTES) {
        blocks.add(new SoftReference<>(new byte[BLOCK_BYTES]));
        boolean isDue = blocks.size() % BLOCKS_PER_CHECK == 0 || left <= BLOCK_BYTES;
        if (isDue && !areKept(blocks)) {
          return false;
        }
      }
      return true;
    } finally {
      blocks.forEach(SoftReference::clear);
    }
  }

  private static boolean areKept(List<SoftReference<byte[]>> blocks) {
    for (SoftReference<byte[]> block : blocks) {
      if (block.get() == null) {
        return false;
      }
    }
    return true;
  }
}
