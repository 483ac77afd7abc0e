package dev.balsa.server.member.space;

import dev.balsa.api.AlarmRequest;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Disarms this member's NOSPACE alarm when a tenth of its quota is free again. The margin prevents
 * the alarm from being raised and disarmed with every write.
 *
 * <p>A leader that has room also disarms the alarm of a member that is gone, which cannot do so
 * itself. If that member returns without room, it raises the alarm again. An alarm that names no
 * member is an operator's, and stays.
 */
public final class NoSpaceAlarmReset implements PeriodicTask {

  private static final Log LOG = Log.of(NoSpaceAlarmReset.class);
  private static final int FREE_PART = 10;

  private final ClusterView cluster;
  private final WriteApi writes;
  private final MaintenanceApi maintenance;
  private final LongPredicate connected;
  private final LongSupplier quota;

  public NoSpaceAlarmReset(MemberApi api, LongPredicate connected, LongSupplier quota) {
    this.cluster = api.cluster();
    this.writes = api.writes();
    this.maintenance = api.maintenance();
    this.connected = connected;
    this.quota = quota;
  }

  /** Returns how much of the quota must be free. */
  static long marginBytes(long quotaBytes) {
    return quotaBytes / FREE_PART;
  }

  @Override
  public void run(TaskRun run) {
    Optional<Alarm> alarm =
        cluster.alarms().stream()
            .filter(each -> each.type() == Alarm.NOSPACE)
            .filter(
                each ->
                    each.memberId() == cluster.memberId()
                        || (run.leads()
                            && each.memberId() != 0
                            && !connected.test(each.memberId())))
            .findFirst();
    long quotaBytes = quota.getAsLong() > 0 ? quota.getAsLong() : Long.MAX_VALUE;
    if (alarm.isEmpty() || maintenance.storeSizeBytes() > quotaBytes - marginBytes(quotaBytes)) {
      return;
    }
    writes.propose(
        CommandKind.ALARM,
        alarm.get().request(AlarmRequest.AlarmAction.DEACTIVATE),
        CommandReply.during(run, this::ended));
  }

  private void ended(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      LOG.warn("failed to disarm the NOSPACE alarm; will retry", "error", failed.error().text());
    } else {
      LOG.info("the store is below its quota again; disarmed the NOSPACE alarm");
    }
  }
}
