package dev.balsa.server.member;

/**
 * Settings for a member's maintenance tasks.
 *
 * @param slowApplyNanos an entry that takes longer than this to apply is logged; 0 or less for
 *     never
 * @param compactionBatch the most revisions that a compaction removes between two pauses, 1 or more
 * @param compactionSleepNanos the shortest pause of a busy member after that many
 * @param autoDisarm whether a member disarms its NOSPACE alarm by itself when there is space again
 * @param compactHashCheckNanos how often the leader compares the members' hashes at the compacted
 *     revision; 0 for never
 * @param downgradeCheckNanos how often the leader checks whether a downgrade is complete; 0 for
 *     never
 * @param observerTimeoutNanos how long an observer may be gone before the leader removes it; 0 for
 *     no limit
 * @param spaceCompaction when the history is compacted because space runs out
 * @param leaseCheckpoints whether the leader records the time of leases in the log
 */
public record MaintenanceConfig(
    long slowApplyNanos,
    int compactionBatch,
    long compactionSleepNanos,
    boolean autoDisarm,
    long compactHashCheckNanos,
    long downgradeCheckNanos,
    long observerTimeoutNanos,
    SpaceCompaction spaceCompaction,
    boolean leaseCheckpoints) {

  /** When a voter lets the leader give up history to make room for writes. */
  public enum SpaceCompaction {
    /** The operator has said how much history to keep. */
    NEVER,

    /** When writes are about to be refused for the heap. */
    LAST_RESORT,

    /** Also when the store nears its quota. */
    EARLY
  }

  /** Settings without early compaction. */
  public MaintenanceConfig(
      long slowApplyNanos,
      int compactionBatch,
      long compactionSleepNanos,
      boolean autoDisarm,
      long compactHashCheckNanos,
      long downgradeCheckNanos,
      long observerTimeoutNanos) {
    this(
        slowApplyNanos,
        compactionBatch,
        compactionSleepNanos,
        autoDisarm,
        compactHashCheckNanos,
        downgradeCheckNanos,
        observerTimeoutNanos,
        SpaceCompaction.LAST_RESORT,
        true);
  }

  /** Settings without periodic checks by the leader. */
  public MaintenanceConfig(
      long slowApplyNanos, int compactionBatch, long compactionSleepNanos, boolean autoDisarm) {
    this(slowApplyNanos, compactionBatch, compactionSleepNanos, autoDisarm, 0, 0, 0);
  }

  /** etcd's defaults. */
  public static final MaintenanceConfig DEFAULT =
      new MaintenanceConfig(100_000_000L, 1_000, 10_000_000L, false);
}
