package dev.balsa.server.member.hashes;

import dev.balsa.api.AlarmRequest.AlarmAction;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.ArrayList;
import java.util.List;

/** Proposes the changes of CORRUPT alarms that comparisons of hashes call for. */
final class CorruptAlarms {
  private static final Log LOG = Log.of(CorruptAlarms.class);

  private CorruptAlarms() {}

  /** Raises an alarm, unless it is in force. */
  static void raise(MemberApi memberApi, Alarm alarm) {
    ClusterView cluster = memberApi.cluster();
    List<Alarm> alarms = new ArrayList<>(cluster.alarms());
    if (!alarms.contains(alarm)) {
      alarms.add(alarm);
      boolean refused =
          ClusterHealth.hasRefusal(memberApi.membership().clusterStatus().getNoticesList());
      LOG.error(
          "raising the alarm "
              + ClusterHealth.describe(
                  alarm, alarms, cluster.members(), cluster.autopilot(), refused));
      propose(memberApi, alarm.request(AlarmAction.ACTIVATE));
    }
  }

  static void endTie(MemberApi memberApi) {
    LOG.info("disarming the alarm for the whole cluster: most voters agree independently");
    propose(memberApi, DamagePolicy.TIE.request(AlarmAction.DEACTIVATE));
  }

  private static void propose(MemberApi memberApi, byte[] request) {
    memberApi
        .writes()
        .propose(
            CommandKind.ALARM,
            request,
            Caller.SERVER,
            outcome -> {
              if (outcome instanceof CommandOutcome.Failed failed) {
                LOG.warn("failed to change an alarm; will retry", "error", failed.error().text());
              }
            });
  }
}
