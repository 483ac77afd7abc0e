package dev.balsa.server.member.maintenance;

import dev.balsa.server.config.AutoCompaction;
import dev.balsa.server.member.MaintenanceConfig;
import dev.balsa.server.member.MaintenanceConfig.SpaceCompaction;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.NodeConfig;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.PeriodicTask;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.state.history.HistoryAge;
import java.util.ArrayList;
import java.util.List;

/** Creates the periodic maintenance tasks of a member. */
public final class MaintenanceTasks {

  private MaintenanceTasks() {}

  /** See {@link PeriodicTask.Factory}. Only the tasks that the settings ask for. */
  public static List<PeriodicTask> tasks(
      MemberApi memberApi, PeerLink peers, String version, NodeConfig config, Clock clock) {
    long nowNanos = clock.nanoTime();
    MaintenanceConfig maintenance = config.maintenance();
    List<PeriodicTask> tasks = new ArrayList<>();
    if (!config.autoCompaction().equals(new AutoCompaction.Off())) {
      HistoryAge past = new HistoryAge(memberApi.reads().times(), clock);
      tasks.add(
          new AutoCompactor(
              memberApi.reads(),
              memberApi.writes(),
              CompactionRule.of(config.autoCompaction(), nowNanos, past::revisionAgo)));
    }
    tasks.add(new SelfHashCheck(memberApi, peers, nowNanos));
    if (config.corruptCheckNanos() > 0) {
      tasks.add(new CorruptionGuard(memberApi, peers, config.corruptCheckNanos(), nowNanos));
    }
    if (maintenance.autoDisarm() && config.quotaBytes() > 0) {
      tasks.add(
          new NoSpaceAlarmReset(
              memberApi.cluster(),
              memberApi.writes(),
              memberApi.maintenance(),
              peers::isConnected,
              config.quotaBytes(),
              nowNanos));
    }
    if (maintenance.spaceCompaction() == SpaceCompaction.EARLY && config.quotaBytes() > 0) {
      EarlyCompactor early =
          new EarlyCompactor(
              memberApi.reads(),
              memberApi.writes(),
              memberApi.maintenance(),
              clock,
              config.quotaBytes());
      memberApi.writes().beforeAlarm(early::makesRoomFor);
      tasks.add(early);
    }
    if (maintenance.compactHashCheckNanos() > 0) {
      tasks.add(
          new CompactHashCheck(memberApi, peers, maintenance.compactHashCheckNanos(), nowNanos));
    }
    if (maintenance.downgradeCheckNanos() > 0) {
      tasks.add(
          new VersionMonitor(
              memberApi, peers, version, maintenance.downgradeCheckNanos(), nowNanos));
    }
    if (maintenance.observerTimeoutNanos() > 0) {
      tasks.add(
          new ObserverRemoval(memberApi, peers, maintenance.observerTimeoutNanos(), nowNanos));
    }
    return tasks;
  }
}
