package dev.balsa.client.engine.call;

import java.util.concurrent.CompletableFuture;

/**
 * Counts the work in a queue, and says when callers have to wait and may go on. Counting needs no
 * memory. Not thread-safe.
 */
public final class Backlog {

  public static final int MAX_ENTRIES = 8_192;
  public static final long MAX_BYTES = 16 << 20;

  private int entries;
  private long bytes;

  /** What the callers wait for that have found no room; done if there are none. */
  private CompletableFuture<Void> space = CompletableFuture.completedFuture(null);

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

  /** Returns null if there is room for another entry; otherwise what to wait for. */
  public CompletableFuture<Void> spaceIfFull() {
    if (!isFull()) {
      return null;
    }
    space = space.isDone() ? new CompletableFuture<>() : space;
    return space;
  }

  /** Returns what the owner has to complete, because half of the room is free again; else null. */
  public CompletableFuture<Void> spaceIfDue() {
    return !space.isDone() && entries < MAX_ENTRIES / 2 && bytes < MAX_BYTES / 2 ? space : null;
  }
}
