package dev.balsa.server.member.space;

import dev.balsa.mvcc.HistorySize;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.command.HealthProto.HealthReport.Disk;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * A member's own part of {@code --balsa-early-compaction}. When half of the room in its quota is
 * used, it measures how much of the store is history, for the leader's {@link CompactionPolicy}.
 * After a compaction it frees the space. Meanwhile, writes that do not fit are told to retry.
 *
 * <p>A run may end on another thread, but runs do not overlap.
 */
public final class QuotaMonitor implements PeriodicTask {

  private static final Log LOG = Log.of(QuotaMonitor.class);
  private static final long SECOND = 1_000_000_000L;

  /** A backup or a hash may keep the space from being freed at the first attempt. */
  private static final int MAX_FUTILE_ATTEMPTS = 3;

  /** How often a full store is defragmented again. */
  private static final long FULL_RETRY_NANOS = 60 * SECOND;

  /** How long the leader may take to compact before the store counts as full. */
  private static final long PATIENCE_NANOS = 30 * SECOND;

  /** A store is measured again after this many times as long as that took. */
  private static final int PAUSE_PER_MEASUREMENT = 10;

  private final ReadApi reads;
  private final MaintenanceApi maintenance;
  private final Environment environment;
  private final LongSupplier quota;
  private final LongUnaryOperator neededBytes;

  /** Null while there is plenty of room. */
  private volatile Disk measured;

  private volatile int futileAttempts;
  private volatile boolean permitted = true;
  private long measuredRevision;
  private long measureNanos;

  /** Only a measurement of the full store tells whether a compaction will make room. */
  private boolean measuredFull;

  /** What the current values took when they were last measured. */
  private volatile long floorBytes;

  /** The same without space that the store has yet to return. */
  private volatile long currentBytes;

  /** The compaction whose space has been freed. */
  private long freedCompaction;

  /** When a store that stays full is defragmented again. */
  private long retryNanos;

  /**
   * @param quota the quota in force; 0 for none
   * @param neededBytes the cost of a refused write, which can find a store full well below its
   *     quota; 0 if it cannot fit beside the given bytes
   */
  public QuotaMonitor(
      MemberApi api, Environment environment, LongSupplier quota, LongUnaryOperator neededBytes) {
    this.neededBytes = neededBytes;
    this.reads = api.reads();
    this.maintenance = api.maintenance();
    this.environment = environment;
    this.quota = quota;
    freedCompaction = reads.view().compactRevision();
    measureNanos = environment.clock().nanoTime();
    retryNanos = measureNanos;
  }

  /** Whether a request that does not fit now is expected to fit soon. Any thread. */
  public boolean makesRoomFor(long costBytes) {
    return permitted
        && futileAttempts < MAX_FUTILE_ATTEMPTS
        && costBytes <= NoSpaceAlarmReset.marginBytes(quota.getAsLong());
  }

  /**
   * The same for a member with a reserve. Its locks and jobs go on and cause compactions, so only
   * the size of the current values tells that the application's writes would wait in vain.
   */
  public boolean makesRoomBesideReserve(long costBytes) {
    long quotaBytes = quota.getAsLong();
    long markBytes = quotaBytes - NoSpaceAlarmReset.marginBytes(quotaBytes);
    return makesRoomFor(costBytes) && Math.min(floorBytes, currentBytes) + costBytes < markBytes;
  }

  /** Returns the part of the store's size that no early compaction will free. Any thread. */
  public long lastingBytes(long sizeBytes) {
    return makesRoomFor(0) ? Math.min(sizeBytes, Math.min(floorBytes, currentBytes)) : sizeBytes;
  }

  /** Sets whether the voters let history go to make room. */
  void setPermitted(boolean byVoters) {
    permitted = byVoters;
  }

  Optional<Disk> measured() {
    return Optional.ofNullable(measured);
  }

  @Override
  public void run(TaskRun run) {
    long quotaBytes = quota.getAsLong();
    if (quotaBytes <= 0 || maintenance.isCompacting()) {
      return;
    }
    long size = maintenance.storeSizeBytes();
    View view = reads.view();
    long compacted = view.compactRevision();
    if (size < floorBytes) {
      floorBytes = size;
    }
    Room assumed = assumed(compacted, size);
    futileAttempts = assumed.isFull() ? futileAttempts : 0;
    if (!assumed.isFull() && !assumed.needsCompaction()) {
      freedCompaction = compacted; // the store has freed enough by itself
      measured = null;
    } else if (compacted != freedCompaction) {
      freedCompaction = compacted;
      futileAttempts = 0;
      defragment(run);
    } else if (measured == null
        || (view.revision() != measuredRevision
            && (run.nowNanos() - measureNanos >= 0 || (assumed.isFull() && !measuredFull)))) {
      boolean unused =
          run.inBackground(
              task -> environment.maintain(BackgroundTask.MERGING, task), this::measure);
    } else if (assumed.isFull() && run.nowNanos() - retryNanos >= 0) {
      futileAttempts = Math.min(futileAttempts + 1, MAX_FUTILE_ATTEMPTS);
      defragment(run);
    }
  }

  /** The room if all that was added since the last measurement is history. */
  private Room assumed(long compacted, long size) {
    long wanted = size + neededBytes.applyAsLong(0);
    return Room.ofQuota(compacted, quota.getAsLong(), wanted, size - floorBytes);
  }

  private void measure() {
    long beganNanos = environment.clock().nanoTime();
    View view = reads.view();
    try {
      long size = maintenance.storeSizeBytes();
      long inUse = maintenance.storeSizeInUseBytes();
      double historyPart = HistorySize.storedPart(view);
      long history = (long) (size * historyPart);
      floorBytes = size - history;
      currentBytes = (long) (inUse * (1 - historyPart));
      long nowNanos = environment.clock().nanoTime();
      measureNanos = nowNanos + PAUSE_PER_MEASUREMENT * (nowNanos - beganNanos);
      measuredRevision = view.revision();
      long compacted = view.compactRevision();
      // No history goes for a write that would not fit without it.
      long wanted = size + neededBytes.applyAsLong(size - history);
      Room room = Room.ofQuota(compacted, quota.getAsLong(), wanted, history);
      measuredFull = assumed(compacted, size).isFull();
      if (futileAttempts == 0 && room.needsCompaction()) {
        retryNanos = nowNanos + PATIENCE_NANOS;
      } else if (futileAttempts == 0 && retryNanos - nowNanos > SECOND) {
        retryNanos = nowNanos + SECOND; // the awaited compaction is over, or would no longer help
      }
      measured =
          Disk.newBuilder()
              .setCompactedRevision(freedCompaction)
              .setSizeBytes(wanted)
              .setHistoryBytes(history)
              .build();
    } catch (MvccException e) {
      LOG.warn("failed to measure the history; will retry", "error", e.getMessage());
    }
  }

  private void defragment(TaskRun run) {
    measured = null;
    maintenance.defragmentFully(
        run.awaiting(
            failure -> {
              if (failure != null) {
                LOG.warn("failed to free the space of the compacted history", "error", failure);
              }
              boolean futile = futileAttempts == MAX_FUTILE_ATTEMPTS;
              retryNanos = environment.clock().nanoTime() + (futile ? FULL_RETRY_NANOS : SECOND);
            }));
  }
}
