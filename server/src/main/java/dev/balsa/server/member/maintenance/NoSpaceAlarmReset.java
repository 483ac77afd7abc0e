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
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Disarms this member's NOSPACE alarm when a tenth of its quota is free again. The margin prevents
 * the alarm from being raised and disarmed with every write.
 *
 * <p>A leader that has room also disarms the alarm of a member that is gone, which cannot do so
 * itself. If that member returns without room, it raises the alarm again. An alarm that names no
 * member is an operator's, and stays.
 */
final class NoSpaceAlarmReset implements PeriodicTask {

  private static final Log LOG = Log.of(NoSpaceAlarmReset.class);
  private static final long INTERVAL_NANOS = 1_000_000_000L;
  private static final int FREE_PART = 10;

  private final ClusterView cluster;
  private final WriteApi writes;
  private final MaintenanceApi maintenance;
  private final LongPredicate connected;
  private final long quotaBytes;
  private long nextNanos;

  /** Whether a proposal is pending; its result arrives on another thread. */
  private volatile boolean inProgress;

  NoSpaceAlarmReset(
      ClusterView cluster,
      WriteApi writes,
      MaintenanceApi maintenance,
      LongPredicate connected,
      long quotaBytes,
      long nowNanos) {
    this.cluster = cluster;
    this.writes = writes;
    this.maintenance = maintenance;
    this.connected = connected;
    this.quotaBytes = quotaBytes;
    this.nextNanos = nowNanos;
  }

  /** Returns how much of the quota must be free. */
  static long marginBytes(long quotaBytes) {
    return quotaBytes / FREE_PART;
  }

  @Override
  public void tick(long nowNanos, boolean leads) {
    if (inProgress || nowNanos - nextNanos < 0) {
      return;
    }
    nextNanos = nowNanos + INTERVAL_NANOS;
    Optional<Alarm> alarm =
        cluster.alarms().stream()
            .filter(each -> each.type() == Alarm.NOSPACE)
            .filter(
                each ->
                    each.memberId() == cluster.memberId()
                        || (leads && each.memberId() != 0 && !connected.test(each.memberId())))
            .findFirst();
    if (alarm.isEmpty() || maintenance.storeSizeBytes() > quotaBytes - marginBytes(quotaBytes)) {
      return;
    }
    inProgress = true;
    writes.propose(
        CommandKind.ALARM, alarm.get().request(AlarmRequest.AlarmAction.DEACTIVATE), this::ended);
  }

  private void ended(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      LOG.warn("failed to disarm the NOSPACE alarm; will retry", "error", failed.error().text());
    } else {
      LOG.info("the store is below its quota again; disarmed the NOSPACE alarm");
    }
    inProgress = false;
  }
}
