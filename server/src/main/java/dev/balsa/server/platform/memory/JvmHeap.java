package dev.balsa.server.platform.memory;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/** The only place where the server asks the JVM about the size of its heap. */
public final class JvmHeap {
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
   * Whether so much more fits. It allocates nothing, so an application keeps its soft references.
   * Only if the JVM's figures say no does it ask for a collection, which taking that much would
   * cause anyway. A JVM that ignores the request gets the benefit of the doubt.
   */
  public static boolean hasRoom(long bytes) {
    if (freeBytes() >= bytes) {
      return true;
    }
    long collections = collections();
    System.gc();
    return freeBytes() >= bytes || collections() == collections;
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }
}
