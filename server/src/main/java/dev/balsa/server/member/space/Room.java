package dev.balsa.server.member.space;

/**
 * A member's room for writes, in its share of the heap or in its quota.
 *
 * @param compactedRevision the compaction whose space is free in these figures
 * @param freeBytes what writes may still take; negative beyond the limit
 * @param historyBytes what a compaction of all history would free
 * @param marginBytes with this much free, no history is given up
 * @param watcherBytes what watchers take, which no compaction frees
 */
record Room(
    Resource resource,
    long compactedRevision,
    long freeBytes,
    long historyBytes,
    long marginBytes,
    long watcherBytes) {

  /** What a room is a part of. */
  enum Resource {
    HEAP,
    QUOTA,
    /** What the locks and jobs of a full member may add to either. */
    RESERVE
  }

  /** The margin lies between 85 % of the share and the limit for writes. */
  static final int SHARE_PER_MARGIN = 40;

  /** The room in a quota. It has no margin, because freeing disk space takes long. */
  static Room ofQuota(long compactedRevision, long quotaBytes, long sizeBytes, long historyBytes) {
    long free = quotaBytes - NoSpaceAlarmReset.marginBytes(quotaBytes) - sizeBytes;
    return new Room(Resource.QUOTA, compactedRevision, free, historyBytes, Long.MAX_VALUE, 0);
  }

  /** The room that would be left after a write which needs this much heap. */
  Room after(long heapBytes) {
    long free = freeBytes - (resource == Resource.HEAP ? heapBytes : 0);
    return new Room(resource, compactedRevision, free, historyBytes, marginBytes, watcherBytes);
  }

  /**
   * The room for the history of the locks and jobs that go on in a full member. Giving that history
   * up does not admit the application's writes, but it keeps them going.
   */
  Room ofReserve(long reserveBytes) {
    long free = reserveBytes - historyBytes;
    return new Room(Resource.RESERVE, compactedRevision, free, historyBytes, Long.MAX_VALUE, 0);
  }

  /** Whether writes are refused. */
  boolean isFull() {
    return freeBytes <= 0;
  }

  /**
   * Whether the history is about to stop writes, and giving it up would prevent that. A little
   * history beside many watchers is not the cause, even if its few bytes would admit a write.
   */
  boolean needsCompaction() {
    long mostHistory = historyBytes + historyBytes / 8; // it is an estimate
    return freeBytes < Math.min(marginBytes, historyBytes)
        && freeBytes + mostHistory > Math.min(marginBytes, watcherBytes);
  }
}
