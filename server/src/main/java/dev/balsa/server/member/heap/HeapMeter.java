package dev.balsa.server.member.heap;

import dev.balsa.mvcc.HeapUsage;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.storage.store.HeapHeadroom;
import dev.balsa.server.storage.store.HeapShare;
import java.util.function.LongSupplier;

/**
 * Counts the heap that a member's keys, versions, leases and watchers take. The apply thread
 * updates it; any thread reads it.
 */
public final class HeapMeter implements Applier.DeletionCheck {

  private static final long MINUTE_NANOS = 60_000_000_000L;

  /** Small, because a step copies a leaf of the index for each key, and the heap is nearly full. */
  private static final int COMPACTION_STEP = 32;

  private final HeapShare share;
  private final HeapHeadroom headroom;
  private final Store store;
  private final LongSupplier expiryTables;
  private final LongSupplier watchers;

  /** The size of the store when this minute began, and when the one before it did. */
  private long minuteBytes;

  private long earlierBytes;
  private long minute;

  private volatile long keyBytes;
  private volatile long leaseBytes;
  private volatile long watcherBytes;

  /**
   * @param expiryTables the bytes that the member keeps for leases outside the store
   * @param watchers the bytes of all watchers and their streams
   */
  public HeapMeter(HeapShare share, Store store, LongSupplier expiryTables, LongSupplier watchers) {
    this.share = share;
    this.store = store;
    this.expiryTables = expiryTables;
    this.watchers = watchers;
    update();
    this.headroom = new HeapHeadroom(share, storeBytes());
    minuteBytes = storeBytes();
    earlierBytes = minuteBytes;
  }

  /** Counts again. Apply thread. */
  public void update() {
    HeapUsage usage = store.view().heapUsage();
    keyBytes = usage.indexBytes();
    leaseBytes = usage.leaseBytes() + usage.attachmentBytes() + expiryTables.getAsLong();
    watcherBytes = watchers.getAsLong();
  }

  /**
   * Stops a member whose store is about to exhaust the heap. Removal may lag behind a member that
   * catches up, so compacted versions go first. Apply thread, between batches.
   *
   * @throws HeapShare.TooSmallException if that is not enough
   */
  public void requireRoom(long nowNanos, boolean hasPeers) {
    long current = Math.floorDiv(nowNanos, MINUTE_NANOS);
    if (current != minute) {
      earlierBytes = current == minute + 1 ? minuteBytes : storeBytes();
      minuteBytes = storeBytes();
      minute = current;
    }
    update();
    if (headroom.holds(storeBytes(), storeBytes() - earlierBytes, hasPeers)) {
      return;
    }
    while (store.compactStep(COMPACTION_STEP) > 0) {
      update();
    }
    if (!headroom.holds(storeBytes(), storeBytes() - earlierBytes, hasPeers)) {
      throw HeapShare.tooSmall(storeBytes());
    }
  }

  @Override
  public void beforeOperation(Op op) {
    requireRoomToDelete(HeapCost.deletionBytes(op, store.view(), share.heapBytes()));
  }

  @Override
  public void beforeRevocation(long leaseId) {
    requireRoomToDelete(store.view().revocationHeapBytes(leaseId));
  }

  /**
   * A deletion was admitted for the heaps of the voters, which may be much larger than this one.
   */
  private void requireRoomToDelete(long bytes) {
    if (bytes > 0 && !headroom.holdsBriefly(storeBytes(), bytes)) {
      throw HeapShare.tooSmallToDelete(bytes);
    }
  }

  /** Whether a watcher with keys of this length fits. Apply thread. */
  public boolean admitsWatcher(long keyLength) {
    update();
    return watcherBytes + keyLength <= share.bytes() / 2
        && totalBytes() + keyLength <= share.bytes();
  }

  public HeapShare share() {
    return share;
  }

  /** The keys and their versions. */
  public long keyBytes() {
    return keyBytes;
  }

  /** The leases and the links to their keys. */
  public long leaseBytes() {
    return leaseBytes;
  }

  public long watcherBytes() {
    return watcherBytes;
  }

  /** What every member holds, in much the same space. */
  long storeBytes() {
    return keyBytes + leaseBytes;
  }

  public long totalBytes() {
    return storeBytes() + watcherBytes;
  }
}
