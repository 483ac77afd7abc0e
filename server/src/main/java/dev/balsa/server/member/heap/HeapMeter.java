package dev.balsa.server.member.heap;

import dev.balsa.mvcc.HeapUsage;
import dev.balsa.mvcc.HistorySize;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.server.platform.env.Clock;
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

  /** Long enough for a refusal to reach the leader in a report. */
  private static final long REFUSAL_NANOS = 10_000_000_000L;

  /** Longer than the leader takes to order a compaction, shorter than a refused call waits. */
  private static final long COMPACTION_DUE_NANOS = 4_000_000_000L;

  /**
   * @param sinceNanos when the refusals began that no compaction has followed
   */
  private record Refusal(long bytes, long compactedRevision, long atNanos, long sinceNanos) {}

  private final HeapShare share;
  private final ElasticShare limits;
  private final Clock clock;
  private final HeapHeadroom headroom;
  private final Store store;
  private final LongSupplier expiryTables;
  private final LongSupplier watchers;
  private final LongSupplier accounts;

  /** The size of the store when this minute began, and when the one before it did. */
  private long minuteBytes;

  private long earlierBytes;
  private long minute;

  private volatile boolean keepsHistory;
  private volatile long keyBytes;
  private volatile long leaseBytes;
  private volatile long watcherBytes;
  private volatile long historyBytes;
  private volatile long compactedRevision = Long.MIN_VALUE;
  private volatile Refusal refusal = new Refusal(0, 0, 0, 0);

  /**
   * What a compaction at the current revision has left: the keys deleted at exactly that revision.
   * They do not count, because no compaction can remove them before another write.
   */
  private volatile long residueBytes;

  /**
   * @param expiryTables the bytes that the member keeps for leases outside the store
   * @param watchers the bytes of all watchers and their streams
   * @param accounts the bytes of users and roles, which count as keys
   */
  public HeapMeter(
      HeapShare share,
      Store store,
      LongSupplier expiryTables,
      LongSupplier watchers,
      LongSupplier accounts,
      Clock clock) {
    this.accounts = accounts;
    this.share = share;
    this.store = store;
    this.expiryTables = expiryTables;
    this.watchers = watchers;
    this.clock = clock;
    headroom = new HeapHeadroom(share, HeapShare.bytesOf(store.view().heapUsage()));
    limits = new ElasticShare(share, headroom, clock.nanoTime());
    update();
    minuteBytes = storeBytes();
    earlierBytes = minuteBytes;
  }

  /**
   * Says when the share may grow beyond its configured size.
   *
   * @param getsUncheckedWrites whether a voter runs a release without shares
   */
  public void setRole(boolean getsUncheckedWrites, boolean isLearner) {
    limits.setRole(getsUncheckedWrites, isLearner);
  }

  /** Notes that this member's settings keep history from going early. */
  public void keepsHistory() {
    keepsHistory = true;
  }

  /** Notes that the member has caught up, so that what it has now is what it has started with. */
  public void started() {
    limits.started();
  }

  /** Notes how far the member had used this share before its start. */
  public void resumed(ShareUse use) {
    limits.resumed(use);
  }

  /** Whether the share may grow beyond its configured size. */
  public boolean mayGrow() {
    return limits.mayGrow();
  }

  /** Whether the member has more data than its share admits, and had no say in that. */
  public boolean isOversized() {
    return limits.isOversized();
  }

  /** Whether {@link #limits} follow the data, because the heap had room when it was last asked. */
  public boolean isGrowing() {
    return limits.isGrowing();
  }

  /** Counts again. Apply thread. */
  public void update() {
    View view = store.view();
    HeapUsage usage = view.heapUsage();
    long leases = usage.leaseBytes() + usage.attachmentBytes() + expiryTables.getAsLong();
    long history = HistorySize.heapBytes(store);
    long compacted = view.compactRevision();
    boolean removed = compacted <= store.finishedCompactRevision();
    if (removed && compacted == view.revision()) {
      residueBytes = history;
    } else if (removed && compacted != compactedRevision) {
      residueBytes = 0;
    }
    watcherBytes = watchers.getAsLong();
    long keys = usage.indexBytes() + accounts.getAsLong();
    long counted = keys + leases - residueBytes;
    long kept = keepsHistory ? Math.max(0, history - residueBytes) : 0;
    limits.update(counted, kept, counted + watcherBytes + refusedBytes(), clock.nanoTime());
    keyBytes = keys;
    leaseBytes = leases;
    historyBytes = Math.max(0, history - residueBytes);
    compactedRevision = removed ? compacted : compactedRevision; // last: it dates the others
  }

  /** Notes that a write which needs this much was refused. Any thread. */
  void refused(long bytes) {
    long nowNanos = clock.nanoTime();
    long sinceNanos = refusedBytes() > 0 ? refusal.sinceNanos : nowNanos;
    refusal = new Refusal(bytes, compactedRevision, nowNanos, sinceNanos);
  }

  /**
   * Whether a compaction is expected to free what a write that was just {@linkplain #refused
   * refused} lacks. Only the leader knows whether one will come, so the wait for it is limited.
   */
  boolean freesSoon(long missingBytes) {
    boolean underWay = store.view().compactRevision() > compactedRevision;
    boolean due = !keepsHistory && clock.nanoTime() - refusal.sinceNanos < COMPACTION_DUE_NANOS;
    return missingBytes <= historyBytes && (underWay || due);
  }

  /** What the last refused write needed, if that was recently and no compaction has followed. */
  public long refusedBytes() {
    Refusal last = refusal;
    boolean counts =
        last.compactedRevision == compactedRevision
            && clock.nanoTime() - last.atNanos < REFUSAL_NANOS;
    return counts ? last.bytes : 0;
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
    long limit = limits().bytes();
    return watcherBytes + keyLength <= limit / 2 && totalBytes() + keyLength <= limit;
  }

  /** The configured share. */
  public HeapShare share() {
    return share;
  }

  /** The share that limits writes now; see {@link ElasticShare}. */
  public HeapShare limits() {
    return limits.current();
  }

  /** The last compaction whose versions are gone. Read it before the figures that it dates. */
  public long compactedRevision() {
    return compactedRevision;
  }

  /** An estimate of what a compaction can free. */
  public long historyBytes() {
    return historyBytes;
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

  private long storeBytes() {
    return keyBytes + leaseBytes;
  }

  /** What every member holds, in much the same space. */
  long countedStoreBytes() {
    return storeBytes() - residueBytes;
  }

  /** What counts towards the share. */
  public long totalBytes() {
    return countedStoreBytes() + watcherBytes;
  }
}
