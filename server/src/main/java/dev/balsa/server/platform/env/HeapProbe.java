package dev.balsa.server.platform.env;

/**
 * Finds out whether an {@link OutOfMemoryError} has passed. A server that runs out of memory while
 * it closes may keep its ports and file locks, and then cannot be started again in this JVM.
 */
public final class HeapProbe {

  private static final int BLOCKS = 64;
  private static final int BLOCK_BYTES = 64 << 10;

  private HeapProbe() {}

  /** Whether a few megabytes can be allocated. The JVM's own figures count garbage as used. */
  public static boolean hasRoom() {
    try {
      return new byte[BLOCKS][BLOCK_BYTES].length == BLOCKS;
    } catch (OutOfMemoryError full) {
      return false;
    }
  }
}
