package dev.balsa.server.api.calls;

import java.util.concurrent.atomic.AtomicLong;

/** Memory that connections share. Thread-safe. */
public final class MemoryPool {
  /** One connection gets four fifths of the pool, the next one four fifths of the rest. */
  private static final int HELD_PER_FREE = 4;

  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  /** The pool that this one is a part of; null if there is none. */
  private final MemoryPool whole;

  public MemoryPool(long maxBytes) {
    this(maxBytes, null);
  }

  private MemoryPool(long maxBytes, MemoryPool whole) {
    this.whole = whole;
    this.maxBytes = maxBytes;
  }

  /** A pool whose bytes count in this one, too, and take at most half of it. */
  public MemoryPool half() {
    return new MemoryPool(maxBytes / 2, this);
  }

  public boolean isHalfFull() {
    return usedBytes() > maxBytes / 2;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** Whether a connection that holds so much may take more, and still leaves room for others. */
  public boolean hasRoom(long heldBytes, long moreBytes) {
    return heldBytes + moreBytes <= HELD_PER_FREE * (maxBytes - usedBytes.get() - moreBytes)
        && (whole == null || whole.hasRoom(heldBytes, moreBytes));
  }

  /** Counts bytes that are taken; negative ones are released. */
  public void add(long bytes) {
    usedBytes.addAndGet(bytes);
    if (whole != null) {
      whole.add(bytes);
    }
  }

  public long usedBytes() {
    return usedBytes.get();
  }
}
