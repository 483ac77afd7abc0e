package dev.balsa.server.member.maintenance;

import dev.balsa.api.AlarmRequest;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.function.Supplier;

/**
 * The leader's task that disarms the alarms of removed members, which would otherwise stop writes
 * for ever. It proposes the operator's command, so that every release applies it alike.
 */
final class StaleAlarmReset implements PeriodicTask {
  private static final Log LOG = Log.of(StaleAlarmReset.class);

  private final Supplier<ClusterSnapshot> cluster;
  private final WriteApi writes;

  StaleAlarmReset(Supplier<ClusterSnapshot> cluster, WriteApi writes) {
    this.cluster = cluster;
    this.writes = writes;
  }

  @Override
  public void run(TaskRun run) {
    ClusterSnapshot now = cluster.get();
    for (Alarm alarm : now.alarms()) {
      if (DamagePolicy.isStale(alarm, now.removed())) {
        writes.propose(
            CommandKind.ALARM,
            alarm.request(AlarmRequest.AlarmAction.DEACTIVATE),
            CommandReply.during(run, outcome -> ended(alarm, outcome)));
        return;
      }
    }
  }

  private void ended(Alarm alarm, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      LOG.warn("failed to disarm an alarm; will retry", "error", failed.error().text());
    } else {
      LOG.info(
          "disarmed the alarm of a removed member",
          "alarm",
          alarm.typeName(),
          "member-id",
          Long.toHexString(alarm.memberId()));
    }
  }
}
