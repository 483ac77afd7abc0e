package dev.balsa.server.member.maintenance;

import dev.balsa.api.AlarmRequest;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.PeriodicTask;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;

/**
 * Disarms this member's NOSPACE alarm when a tenth of its quota is free again. The margin prevents
 * the alarm from being raised and disarmed with every write.
 */
final class NoSpaceAlarmReset implements PeriodicTask {

  private static final Log LOG = Log.of(NoSpaceAlarmReset.class);
  private static final long INTERVAL_NANOS = 1_000_000_000L;
  private static final int FREE_PART = 10;

  private final ClusterView cluster;
  private final WriteApi writes;
  private final MaintenanceApi maintenance;
  private final long quotaBytes;
  private long nextNanos;

  /** Whether a proposal is pending; its result arrives on another thread. */
  private volatile boolean inProgress;

  NoSpaceAlarmReset(
      ClusterView cluster,
      WriteApi writes,
      MaintenanceApi maintenance,
      long quotaBytes,
      long nowNanos) {
    this.cluster = cluster;
    this.writes = writes;
    this.maintenance = maintenance;
    this.quotaBytes = quotaBytes;
    this.nextNanos = nowNanos;
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    if (inProgress || nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + INTERVAL_NANOS;
    Alarm own = new Alarm(cluster.memberId(), Alarm.NOSPACE);
    if (!cluster.alarms().contains(own)
        || maintenance.storeSizeBytes() > quotaBytes - quotaBytes / FREE_PART) {
      return;
    }
    inProgress = true;
    writes.propose(
        CommandKind.ALARM, own.request(AlarmRequest.AlarmAction.DEACTIVATE), this::ended);
  }

  private void ended(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      LOG.warn("failed to disarm the NOSPACE alarm; will retry", "error", failed.error().text());
    } else {
      LOG.info("the store is below its quota again; disarmed this member's NOSPACE alarm");
    }
    inProgress = false;
  }
}
