package dev.balsa.server.api.transport;

import java.util.concurrent.atomic.AtomicLong;

/** Memory that connections share. Thread-safe. */
final class MemoryPool {
  /** One connection gets four fifths of the pool, the next one four fifths of the rest. */
  private static final int HELD_PER_FREE = 4;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  MemoryPool(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Whether a connection that holds so much may take more, and still leaves room for others. */
  boolean hasRoom(long heldBytes, long moreBytes) {
    return heldBytes + moreBytes <= HELD_PER_FREE * (maxBytes - usedBytes.get() - moreBytes);
  }

  /** Counts bytes that are taken; negative ones are released. */
  void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  long usedBytes() {
    return usedBytes.get();
  }
}
