package dev.balsa.client.engine.call;

/**
 * Counts the work in a queue, and says when callers have to wait and may go on. It needs no memory.
 * Not thread-safe.
 */
public final class Backlog {

  public static final int MAX_ENTRIES = 8_192;
  public static final long MAX_BYTES = 16 << 20;

  private int entries;
  private long bytes;

  /** Adds entries of this many bytes together; both are negative to remove them. */
  public void add(int count, long size) {
    entries += count;
    bytes += size;
  }

  public int entries() {
    return entries;
  }

  public boolean isFull() {
    return entries >= MAX_ENTRIES || bytes >= MAX_BYTES;
  }

  public boolean isHalfEmpty() {
    return entries < MAX_ENTRIES / 2 && bytes < MAX_BYTES / 2;
  }
}
