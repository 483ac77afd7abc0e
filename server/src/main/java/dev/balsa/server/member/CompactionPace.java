package dev.balsa.server.member;

/**
 * Decides when the next step of a compaction is due, and how much it may do.
 *
 * <pre>
 *  the member has nothing else to do   steps without a pause, one per turn: new work waits for at most one
 *  the member is busy                  a step, then a pause at least four times as long:
 *
 *      step  puts and reads ...        step  puts and reads ...
 *     |----|------------------------->|----|------------------------->
 * </pre>
 *
 * <p>A step is small, because new work waits for its end: half a millisecond once its code is
 * compiled. The pause depends on how long the step really took. On a machine with little CPU time
 * steps take longer, so compaction uses a fifth of the time that is actually available. The
 * member's configured batch size and sleep apply as well.
 *
 * <p>If the next compaction is requested before the last one is finished, versions are written
 * faster than they are removed, and the store would grow without limit. Removal then gets half of
 * the time, and at least as many steps as it takes to remove versions faster than they are written,
 * which slows the writers down. A slower pace than the default that the operator has configured
 * holds nevertheless.
 *
 * <p>Apply thread only.
 */
final class CompactionPace {

  /** The most keys looked at and versions removed in one step. */
  static final int MAX_STEP_WORK = 128;

  /** Under load, the pause after a step is this many times as long as the step. */
  static final int PAUSE_PER_STEP = 4;

  /** The longest pause, however long a step took. */
  static final long MAX_PAUSE_NANOS = 100_000_000L;

  /** A member without other work for this long counts as idle. */
  static final long LULL_NANOS = 20_000_000L;

  /** Looking at a key and removing a version take two; the rest makes up for the backlog. */
  static final int WORK_PER_WRITE = 4;

  /** The most work in one turn, so that requests never wait for long. */
  static final int MAX_TURN_WORK = 64 * MAX_STEP_WORK;

  /** How soon a step is tried again that the store could not take. */
  static final long RETRY_NANOS = 10_000_000L;

  private final int batch;
  private final long sleepNanos;

  private final boolean mayHurry;
  private boolean busy;

  /** When there last was other work. */
  private long busyNanos;

  /** The work that the writes since the removal fell behind still call for. */
  private long owedWork;

  /** Whether the pause holds also for a member that is idle or owes work. */
  private boolean heldBack;

  private boolean pausing;
  private long nextStepNanos;

  /**
   * @param batch the most revisions in a step, and under load in {@code sleepNanos}
   * @param sleepNanos under load, the pause for each {@code batch} revisions
   */
  CompactionPace(int batch, long sleepNanos) {
    this.batch = batch;
    this.sleepNanos = sleepNanos;
    MaintenanceConfig usual = MaintenanceConfig.DEFAULT;
    this.mayHurry = sleepNanos / batch <= usual.compactionSleepNanos() / usual.compactionBatch();
  }

  /**
   * Whether a step may be taken now. Called in every turn.
   *
   * @param idle whether this turn had nothing else to do
   */
  boolean isDue(long nowNanos, boolean idle) {
    if (!idle) {
      busy = true;
      busyNanos = nowNanos;
    } else if (busy && nowNanos - busyNanos >= LULL_NANOS) {
      busy = false;
    }
    return nowNanos - nextStepNanos >= 0 || (!heldBack && (!busy || !pausing || owesWork()));
  }

  /** Postpones the step that was due, because it would make the store delay writes. */
  void holdBack(long nowNanos) {
    heldBack = true;
    nextStepNanos = nowNanos + RETRY_NANOS;
  }

  /**
   * Counts new versions.
   *
   * @param behind as for {@link #stepped}
   */
  void wrote(long versions, boolean behind) {
    owedWork = behind && mayHurry ? owedWork + WORK_PER_WRITE * Math.max(0, versions) : 0;
  }

  /** Whether the next step is due without a pause, because the writers are ahead. */
  boolean owesWork() {
    return owedWork >= maxWork();
  }

  /** The most work that the next step may do. */
  int maxWork() {
    return Math.min(batch, MAX_STEP_WORK);
  }

  /**
   * Sets the pause after a step.
   *
   * @param behind whether another compaction has been requested since the removal began
   */
  void stepped(int work, long startNanos, long endNanos, boolean behind) {
    boolean hurries = behind && mayHurry;
    long byTime = (hurries ? 1 : PAUSE_PER_STEP) * (endNanos - startNanos);
    long byCount = hurries ? 0 : sleepNanos * work / batch;
    owedWork = Math.max(0, owedWork - work);
    heldBack = false;
    pausing = true;
    nextStepNanos = endNanos + Math.max(byCount, Math.min(byTime, MAX_PAUSE_NANOS));
  }

  /** When the next step is due if no other work comes in between. */
  long deadlineNanos() {
    long lull = busyNanos + LULL_NANOS;
    return !heldBack && lull - nextStepNanos < 0 ? lull : nextStepNanos;
  }
}
