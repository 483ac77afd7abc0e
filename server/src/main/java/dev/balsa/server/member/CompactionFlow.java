package dev.balsa.server.member;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.raft.node.StateMachine;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.storage.store.StoreLocation;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Removes what a compaction made unreachable, in small steps between batches, and holds back the
 * answers that wait for the end of the removal.
 *
 * <p>Apply thread only. A step is taken when there is nothing else to do, and under load at
 * intervals ({@link CompactionPace}), so that neither writers nor the removal starve.
 */
final class CompactionFlow {

  private static final Log LOG = Log.of(CompactionFlow.class);

  /**
   * The least time between two saves before a removal. Without a save the next start only takes
   * longer.
   */
  private static final long SAVING_NANOS = 60_000_000_000L;

  private static final long SPACE_NANOS = 5_000_000_000L;

  private record Held(Consumer<CommandOutcome> reply, CommandOutcome.Compacted outcome) {}

  private final Store store;
  private final StoreLocation location;
  private final ArrayDeque<Held> held = new ArrayDeque<>();
  private final long quotaBytes;
  private final CompactionPace pace;
  private final CompactionMeter meter;
  private final Environment environment;

  /** Saves data that speeds up the next start, before the removal deletes what it is made from. */
  private final StoreMaintenanceTask saving;

  /**
   * The newest compact revision for which the store location was asked whether it wants to save
   * first.
   */
  private long askedMark;

  /** The compact revision with which the removal under way began; 0 if there is none. */
  private long firstRevision;

  /** All versions that were written up to the last turn, including removed ones. */
  private long versionsWritten;

  /** Returns the space of removed versions to the file system soon after a removal. */
  private final StoreMaintenanceTask space;

  /** The number of removed versions when space was last returned. */
  private long versionsBefore;

  /** The number of written versions at that time. */
  private long writtenBefore;

  /** The finished compaction at that time. */
  private long reclaimedRevision;

  /** The compaction whose space has been returned. */
  private volatile long freedRevision = -1;

  /** Whether the engine has more space to return, even if the store does not change. */
  private volatile boolean reclaiming;

  /** The number of removed versions at the last defragmentation; another would free nothing. */
  private volatile long defragmentedAt = -1;

  /**
   * Whether a hash is being computed over the state before the removal; its space cannot be
   * returned until then.
   */
  private volatile boolean hashing;

  CompactionFlow(
      Store store,
      StoreLocation location,
      long quotaBytes,
      CompactionPace pace,
      CompactionMeter meter,
      Environment environment,
      Consumer<Throwable> onFailure) {
    this.store = store;
    this.location = location;
    this.quotaBytes = quotaBytes;
    this.pace = pace;
    this.meter = meter;
    this.environment = environment;
    this.saving =
        new StoreMaintenanceTask(environment, BackgroundTask.SAVING, SAVING_NANOS, onFailure);
    this.space =
        new StoreMaintenanceTask(environment, BackgroundTask.MERGING, SPACE_NANOS, onFailure);
  }

  /** Whether the store's size still includes what a compaction removes. Any thread. */
  boolean isFreeingSpace() {
    return store.view().compactRevision() > freedRevision;
  }

  /** Whether an answer has to wait until the removal is finished; if so, it is kept here. */
  boolean holdsBack(AppliedEntry applied, StateMachine.Results<CommandOutcome> results) {
    if (applied.outcome() instanceof CommandOutcome.Compacted compacted && compacted.physical()) {
      held.add(new Held(results.defer(applied.requestId()), compacted));
      return true;
    }
    return false;
  }

  /**
   * Takes a step if there is something to remove and a step is due. Returns how much was removed.
   *
   * @param idle whether this turn had nothing else to do
   */
  int step(long nowNanos, boolean idle) {
    countWrites();
    boolean due = pace.isDue(nowNanos, idle);
    release();
    // With frequent compactions of a busy store, the removal may never be finished.
    if (!hashing && (isFinished() || store.finishedCompactRevision() > reclaimedRevision)) {
      giveBack(nowNanos);
    }
    if (isFinished()) {
      return 0;
    }
    long scheduled = store.scheduledCompactRevision();
    firstRevision = firstRevision == 0 ? scheduled : firstRevision;
    if (!due || isSaving(scheduled, nowNanos)) {
      return 0;
    }
    store.hashBeforeRemoval(this::inBackground);
    int work = 0;
    do {
      if (!store.mayCompactNow()) {
        pace.holdBack(nowNanos);
        return work;
      }
      long startNanos = meter.stepBegins();
      int done = store.compactStep(pace.maxWork());
      long endNanos = meter.stepEnds(store.compactedVersions(), isFinished());
      pace.stepped(done, startNanos, endNanos, isBehind());
      work += done;
    } while (pace.owesWork() && work < CompactionPace.MAX_TURN_WORK && !isFinished());
    if (isFinished()) {
      firstRevision = 0;
      // etcd's wording: scripts wait for this line before they defragment.
      LOG.info(
          "finished scheduled compaction",
          "compact-revision",
          store.finishedCompactRevision(),
          "took",
          meter.lastDuration());
    }
    return work;
  }

  private void countWrites() {
    long versions = store.view().versionCount() + store.compactedVersions();
    pace.wrote(versions - versionsWritten, isBehind());
    versionsWritten = versions;
  }

  /** Whether another compaction has been requested since the removal began. */
  private boolean isBehind() {
    return firstRevision != 0 && store.scheduledCompactRevision() > firstRevision;
  }

  /**
   * Whether the removal up to this revision has to wait for a save; starts the save at the first
   * call.
   */
  private boolean isSaving(long mark, long nowNanos) {
    if (!saving.isUnderWay() && mark > askedMark) {
      askedMark = mark;
      if (saving.isDue(nowNanos) && location.wantsSaving(mark)) {
        boolean unused =
            saving.begin(
                nowNanos,
                () -> location.saveBefore(mark)); // if it cannot start, this save is skipped
      }
    }
    return saving.isUnderWay();
  }

  private void giveBack(long nowNanos) {
    long removed = store.compactedVersions();
    boolean hasRemoved = removed != versionsBefore;
    if (!hasRemoved && !space.isUnderWay()) {
      freedRevision = store.finishedCompactRevision();
    }
    boolean hasGrown =
        store.finishedCompactRevision() > 0
            && versionsWritten != writtenBefore
            && removed != defragmentedAt;
    if ((hasRemoved || hasGrown || reclaiming)
        && space.isDue(nowNanos)
        && space.begin(nowNanos, () -> reclaimSpace(hasRemoved, removed))) {
      versionsBefore = removed;
      writtenBefore = versionsWritten;
      reclaimedRevision = store.finishedCompactRevision();
    }
  }

  /**
   * The engine leaves removed versions in its files until rewriting them pays. They count against
   * the quota, so a store that is running out of room does not wait for that.
   */
  private void reclaimSpace(boolean hasRemoved, long removed) {
    if (hasRemoved) {
      store.giveBack();
    }
    reclaiming = reclaimStep();
    long size = store.sizeBytes();
    long unused = size - store.sizeInUseBytes();
    if (quotaBytes > 0
        && removed != defragmentedAt
        && unused > Math.max(size / 20, (quotaBytes - size) / 2)) {
      store.defragment();
      defragmentedAt = removed;
    }
  }

  /** A failed read must not stop the member: the store records damage, which is then repaired. */
  private boolean reclaimStep() {
    try {
      return store.reclaimStep();
    } catch (MvccException e) {
      if (e.kind() == MvccException.Kind.CLOSED) {
        throw e;
      }
      LOG.warn("failed to free the space of compacted versions", "error", e.getMessage());
      return e.kind() != MvccException.Kind.CORRUPT;
    }
  }

  /** A snapshot has replaced the store; its files may contain removed versions. */
  void installed() {
    writtenBefore = -1;
    defragmentedAt = -1;
  }

  private boolean inBackground(Runnable hash) {
    hashing = true;
    boolean taken = environment.maintain(BackgroundTask.HASHING, () -> hash(hash));
    if (!taken) {
      hashing = false;
    }
    return taken;
  }

  private void hash(Runnable hash) {
    try {
      hash.run();
    } catch (MvccException e) {
      LOG.warn("failed to hash what a compaction removes", "error", e.getMessage());
    } finally {
      hashing = false;
    }
  }

  private boolean isFinished() {
    return store.finishedCompactRevision() >= store.scheduledCompactRevision();
  }

  /** When the next step is due if nothing else happens before. */
  long deadlineNanos() {
    return isFinished() || saving.isUnderWay() ? Long.MAX_VALUE : pace.deadlineNanos();
  }

  private void release() {
    while (!held.isEmpty()
        && held.peek().outcome().compactRevision() <= store.finishedCompactRevision()) {
      Held done = held.poll();
      done.reply().accept(done.outcome());
    }
  }

  /**
   * Tells the clients that wait for the removal that the member stops; it continues after the next
   * start.
   */
  void close() {
    CloseSteps.drain(
        held::poll, each -> each.reply().accept(new CommandOutcome.Failed(EtcdError.STOPPED)));
  }
}
