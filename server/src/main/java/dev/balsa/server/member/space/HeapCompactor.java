package dev.balsa.server.member.space;

import dev.balsa.api.CompactionRequest;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;

/**
 * Compacts the history to free the heap. Node agent only.
 *
 * <p>By default, a voter that is about to refuse writes compacts the older half of the history,
 * until it has room again. With {@code --balsa-early-compaction}, a member begins sooner and keeps
 * only the last second. If the operator has said how much to keep, a member only completes a
 * compaction that was asked for at the current revision of a full cluster: the keys deleted at
 * exactly that revision would stay.
 */
public final class HeapCompactor implements PeriodicTask {

  private static final Log LOG = Log.of(HeapCompactor.class);

  /** If few versions can go, history is only given up after this many intervals. */
  private static final int SLOW_INTERVALS = 10;

  private final MemberApi api;
  private final HeapMeter meter;
  private final HeapGuard guard;
  private final SpaceCompaction mode;
  private long earlierRevision;
  private int intervalsSinceCompaction = SLOW_INTERVALS;

  /** Whether this member gives up history until it has room again. */
  private boolean pressed;

  private boolean warned;

  public HeapCompactor(MemberApi api, HeapMeter meter, HeapGuard guard, MaintenanceConfig config) {
    this.api = api;
    this.meter = meter;
    this.guard = guard;
    this.mode = config.spaceCompaction();
  }

  @Override
  public void run(TaskRun run) {
    intervalsSinceCompaction = Math.min(intervalsSinceCompaction + 1, SLOW_INTERVALS);
    pressed = isPressed();
    View view = api.reads().view();
    long target = target(view);
    earlierRevision = view.revision();
    if (target > Math.max(0, view.compactRevision()) && !api.maintenance().isCompacting()) {
      compact(target);
    }
  }

  private boolean isPressed() {
    long used = meter.totalBytes();
    return switch (mode) {
      case NEVER -> false;
      case EARLY -> used > guard.writeLimitBytes() / 10 * 9;
      case LAST_RESORT -> used > guard.writeLimitBytes() / 32 * 31 && (pressed || mayBegin(used));
    };
  }

  /**
   * A compaction cannot be undone, so it is left to the members that stop the cluster's writes. One
   * that the data have outgrown was upgraded or given too small a heap, and its operator decides.
   */
  private boolean mayBegin(long usedBytes) {
    ClusterView cluster = api.cluster();
    ConsensusStatus status = cluster.status();
    return !status.learner()
        && !status.observer()
        && !cluster.etcdMode().isOn()
        && !meter.share().isOutgrownBy(usedBytes);
  }

  /** The revision to compact at; 0 for none. */
  private long target(View view) {
    long oldVersions = view.versionCount() - view.keyCount();
    long compacted = Math.max(0, view.compactRevision());
    if (oldVersions == 0) {
      return 0;
    } else if (pressed) {
      boolean pays = oldVersions > view.versionCount() / 16 || guard.isFull();
      long kept = mode == SpaceCompaction.EARLY ? 0 : (earlierRevision - compacted) / 2;
      return pays || intervalsSinceCompaction == SLOW_INTERVALS ? earlierRevision - kept : 0;
    }
    boolean advanced = compacted == guard.advancedRevision() && compacted < view.revision();
    return compacted > 0 && advanced && guard.isFull() ? compacted + 1 : 0;
  }

  private void compact(long revision) {
    intervalsSinceCompaction = 0;
    if (pressed && mode == SpaceCompaction.LAST_RESORT && !warned) {
      warned = true;
      LOG.warn(
          "this member's share of the heap is nearly full, so it compacts the oldest history from"
              + " now on; to keep more, raise -Xmx or set --auto-compaction-retention");
    }
    byte[] body = CompactionRequest.newBuilder().setRevision(revision).build().toByteArray();
    api.writes()
        .propose(
            CommandKind.COMPACTION,
            body,
            Caller.SERVER,
            outcome -> {
              if (!(outcome instanceof CommandOutcome.Failed failed)) {
                LOG.info("compacted to free the heap", "revision", revision);
              } else if (failed.error() != EtcdError.COMPACTED) {
                LOG.warn("failed to compact; will retry", "error", failed.error().text());
              }
            });
  }
}
