package dev.balsa.server.member.space;

import dev.balsa.api.CompactionRequest;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Compacts the history before its retention has passed, so that history alone never fills the
 * store. Every member does this for itself, because sizes and quotas differ. Thread-safe.
 *
 * <pre>
 *  half of the free space is used    compacts the older three quarters of the history
 *  nine tenths of the quota are used compacts all of it
 *  the quota is reached              writes are told to retry while that is under way
 * </pre>
 *
 * <p>The store counts as full only if several compactions in a row leave less than a tenth free,
 * which is also what {@link NoSpaceAlarmReset} waits for.
 */
public final class EarlyCompactor implements PeriodicTask {

  private static final Log LOG = Log.of(EarlyCompactor.class);

  private static final long CHECK_NANOS = 100_000_000L;
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** A backup or a hash may keep the space from being freed at the first attempt. */
  private static final int MAX_FUTILE_ATTEMPTS = 3;

  /** How often a full store is tried again if nothing has been deleted. */
  private static final long FULL_RETRY_NANOS = 60_000_000_000L;

  /** A full store pauses this many times as long as its last defragmentation took. */
  private static final int PAUSE_PER_ATTEMPT = 10;

  private final ReadApi reads;
  private final WriteApi writes;
  private final MaintenanceApi maintenance;
  private final Clock clock;
  private final long quotaBytes;

  /** Set during a step, which may end on another thread. Guards the fields below. */
  private final AtomicBoolean busy = new AtomicBoolean();

  private long nextNanos;

  /** The smallest size since the last defragmentation: what compaction is not expected to free. */
  private long floorBytes;

  /** The compaction revision whose space has been freed. */
  private long defragmentedCompaction;

  private long defragmentedNanos;
  private volatile int futileAttempts;

  public EarlyCompactor(
      ReadApi reads, WriteApi writes, MaintenanceApi maintenance, Clock clock, long quotaBytes) {
    this.reads = reads;
    this.writes = writes;
    this.maintenance = maintenance;
    this.clock = clock;
    this.quotaBytes = quotaBytes;
    this.nextNanos = clock.nanoTime();
    this.defragmentedNanos = nextNanos;
    this.defragmentedCompaction = reads.view().compactRevision();
  }

  /** Whether a request that does not fit now is expected to fit soon. */
  public boolean makesRoomFor(long costBytes) {
    step(clock.nanoTime()); // an idle member rarely ticks
    return futileAttempts < MAX_FUTILE_ATTEMPTS
        && costBytes <= NoSpaceAlarmReset.marginBytes(quotaBytes);
  }

  @Override
  public void run(TaskRun run) {
    step(run.nowNanos());
  }

  private void step(long nowNanos) {
    if (!busy.compareAndSet(false, true)) {
      return;
    }
    boolean begun = false;
    try {
      begun = nowNanos - nextNanos >= 0 && beginStep(nowNanos);
    } finally {
      if (!begun) {
        busy.set(false);
      }
    }
  }

  private boolean beginStep(long nowNanos) {
    nextNanos = nowNanos + CHECK_NANOS;
    long size = maintenance.storeSizeBytes();
    boolean tight = isTight(size);
    floorBytes = Math.min(floorBytes, size);
    futileAttempts = tight ? futileAttempts : 0;
    View view = reads.view();
    long compacted = view.compactRevision();
    if (maintenance.isCompacting()) {
      return false;
    } else if (!tight && size < floorBytes + (quotaBytes - floorBytes) / 2) {
      defragmentedCompaction = compacted; // the store has freed enough by itself
      return false;
    }
    if (compacted == defragmentedCompaction && view.revision() > compacted) {
      // Watchers that lag a little need the newest revisions.
      compact(view.revision() - (tight ? 0 : (view.revision() - compacted) / 4), size);
    } else if (compacted != defragmentedCompaction
        || futileAttempts < MAX_FUTILE_ATTEMPTS
        || nowNanos - defragmentedNanos >= FULL_RETRY_NANOS) {
      defragmentedCompaction = compacted;
      maintenance.defragmentFully(failure -> defragmented(nowNanos, failure));
    } else {
      return false;
    }
    return true;
  }

  private boolean isTight(long sizeBytes) {
    return sizeBytes > quotaBytes - NoSpaceAlarmReset.marginBytes(quotaBytes);
  }

  private void compact(long revision, long sizeBytes) {
    byte[] body = CompactionRequest.newBuilder().setRevision(revision).build().toByteArray();
    writes.propose(
        CommandKind.COMPACTION,
        body,
        Caller.SERVER,
        outcome -> {
          if (!(outcome instanceof CommandOutcome.Failed failed)) {
            LOG.info(
                "compacted early, because the store nears its quota",
                "revision",
                revision,
                "size-bytes",
                sizeBytes,
                "quota-backend-bytes",
                quotaBytes);
          } else if (failed.error() != EtcdError.COMPACTED) {
            LOG.warn("failed to compact early; will retry", "error", failed.error().text());
            nextNanos = clock.nanoTime() + RETRY_NANOS;
          }
          busy.set(false);
        });
  }

  private void defragmented(long beganNanos, Throwable failure) {
    try {
      defragmentedNanos = clock.nanoTime();
      if (failure != null) {
        LOG.warn("failed to free the space of the compacted history", "error", failure);
      } else {
        floorBytes = maintenance.storeSizeBytes();
      }
      if (failure != null || isTight(floorBytes)) {
        futileAttempts = Math.min(futileAttempts + 1, MAX_FUTILE_ATTEMPTS);
        long pause = PAUSE_PER_ATTEMPT * (defragmentedNanos - beganNanos);
        nextNanos =
            defragmentedNanos + RETRY_NANOS + (futileAttempts < MAX_FUTILE_ATTEMPTS ? 0 : pause);
      } else {
        futileAttempts = 0;
      }
    } finally {
      busy.set(false);
    }
  }
}
