package dev.balsa.server.storage.store;

import dev.balsa.server.platform.memory.JvmHeap;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Tells whether a growing store is about to exhaust the heap. Up to the ceiling there is room by
 * calculation. Beyond it, that depends on what the log, the caches and a host application take, so
 * the JVM is asked each time that the store has grown a little. One thread only.
 */
public final class HeapHeadroom {

  private static final long MIN_FREE_BYTES = 4 << 20;
  private static final long MAX_FREE_BYTES = 32 << 20;

  /** What a leader sends ahead whatever the heap, and the leaves that one transaction may copy. */
  private static final long FROM_PEERS_BYTES = 12 << 20;

  /** The log entries that wait to be applied, and their copies while they are received. */
  private static final long MAX_BACKLOG_BYTES = 128 << 20;

  private final HeapShare share;
  private final LongPredicate isFree;
  private final long freeBytes;

  /** The size of the store at which the heap last had room. */
  private long checkedBytes;

  private boolean hadRoom;

  /**
   * @param storeBytes what the store takes already
   */
  public HeapHeadroom(HeapShare share, long storeBytes) {
    this(share, storeBytes, share.embedded() ? JvmHeap::hasRoom : HeapHeadroom::isFree);
  }

  HeapHeadroom(HeapShare share, long storeBytes, LongPredicate isFree) {
    this.share = share;
    this.isFree = isFree;
    this.checkedBytes = storeBytes;
    this.freeBytes = Math.min(MAX_FREE_BYTES, Math.max(MIN_FREE_BYTES, share.heapBytes() / 16));
  }

  /**
   * Whether the member can go on with a store that has reached this size.
   *
   * @param recentBytes how much it has grown in the last minute or two. If that is more than the
   *     replay of the log at a start can add, as much again may arrive at any moment
   * @param hasPeers whether others decide what it has to apply. Such a member is checked before it
   *     grows at all, or each restart would bring it a little closer to a full heap
   */
  public boolean holds(long storeBytes, long recentBytes, boolean hasPeers) {
    long backlog =
        recentBytes > share.heapBytes() / 4 ? Math.min(recentBytes, MAX_BACKLOG_BYTES) : 0;
    checkedBytes = Math.min(checkedBytes, storeBytes);
    boolean isChecked = (hadRoom || !hasPeers) && storeBytes < checkedBytes + freeBytes / 4;
    if (storeBytes > share.heapBytes()) {
      return false;
    } else if (storeBytes <= share.ceilingBytes() || isChecked) {
      return true;
    } else if (!isFree.test(freeBytes + Math.max(backlog, hasPeers ? FROM_PEERS_BYTES : 0))) {
      return false;
    }
    hadRoom = true;
    checkedBytes = storeBytes;
    return true;
  }

  /**
   * A larger share for a store of this size, if the member could go on after it has been filled.
   * Its ceiling leaves deletions the room that is kept free.
   */
  public Optional<HeapShare> enlarged(long storeBytes, long shareBytes) {
    boolean fits =
        shareBytes <= share.ceilingBytes()
            || (shareBytes <= share.heapBytes()
                && isFree.test(shareBytes - storeBytes + freeBytes + FROM_PEERS_BYTES));
    long ceiling = Math.max(share.ceilingBytes(), shareBytes + freeBytes);
    return fits
        ? Optional.of(new HeapShare(shareBytes, ceiling, share.heapBytes(), share.embedded()))
        : Optional.empty();
  }

  /** Whether so much more fits for a moment; the room that is kept free covers small amounts. */
  public boolean holdsBriefly(long storeBytes, long bytes) {
    if (storeBytes + bytes > share.heapBytes()) {
      return false;
    }
    return storeBytes + bytes <= share.ceilingBytes()
        || bytes < freeBytes / 4
        || isFree.test(bytes);
  }

  /**
   * Whether the heap of a server has this much room. Its explicit collections are concurrent and
   * leave garbage behind, so it tries to allocate. The JVM's figures count garbage as used, so they
   * can only confirm.
   */
  static boolean isFree(long bytes) {
    return JvmHeap.freeBytes() >= 2 * bytes || JvmHeap.canAllocate(bytes);
  }
}
