package dev.balsa.server.bootstrap;

import dev.balsa.mvcc.Store;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.FeatureGates;
import dev.balsa.server.member.Member;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MembershipApi;
import dev.balsa.server.member.space.FullStoreAlarm;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.metrics.ClusterMetrics;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.platform.metrics.SampledFamily.Reading;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Connects the gauges that are sampled at each scrape to the sources of their values. */
final class GaugeBindings {

  private GaugeBindings() {}

  static void connect(Metrics metrics, Member member, BalsaConfig config) {
    MemberApi memberApi = member.api();
    Store store = member.store();
    metrics.server.hasLeader.from(() -> memberApi.cluster().status().hasLeader() ? 1 : 0);
    metrics.server.isLeader.from(() -> memberApi.cluster().status().leader() ? 1 : 0);
    metrics.server.isLearner.from(() -> memberApi.cluster().status().learner() ? 1 : 0);
    metrics.server.proposalsCommitted.from(() -> memberApi.cluster().status().committedIndex());
    metrics.server.proposalsApplied.from(() -> memberApi.cluster().status().appliedIndex());
    metrics.server.proposalsPending.from(member::pendingRequests);
    metrics.server.quotaBackendBytes.from(config::quotaBytes);
    metrics.server.heapShareBytes.from(() -> member.heap().share().bytes());
    metrics.server.heapUsedBytes.from(member.heap()::totalBytes);
    metrics.server.id.only(Long.toHexString(memberApi.cluster().memberId()));
    metrics.server.version.only(config.apiVersion());
    metrics.server.goVersion.only("java" + System.getProperty("java.version"));
    Build build = Build.CURRENT;
    List<String> release = List.of(build.version(), build.commit(), build.commitDate());
    metrics.server.buildInfo.from(() -> List.of(new Reading(release, 1)));
    metrics.server.clusterVersion.from(() -> clusterVersion(memberApi));
    metrics.server.featureEnabled.from(() -> features(config));
    metrics.server.alarms.from(() -> alarms(memberApi));
    metrics.rocks.from(member::engineStatistics);
    metrics.mvcc.dbOpenReadTransactions.from(
        () -> member.engineStatistics().getOrDefault("num-snapshots", 0L));
    metrics.server.snapshotApplyInProgress.from(() -> member.isInstalling() ? 1 : 0);
    metrics.mvcc.dbTotalSizeBytes.from(store::sizeBytes);
    metrics.mvcc.dbTotalSizeInUseBytes.from(store::sizeInUseBytes);
    metrics.mvcc.keys.from(() -> memberApi.reads().view().keyCount());
    metrics.mvcc.currentRevision.from(() -> memberApi.reads().view().revision());
    metrics.mvcc.compactRevision.from(() -> memberApi.reads().view().compactRevision());
    metrics.server.authRevision.from(() -> memberApi.authority().snapshot().revision());
    metrics.mvcc.watchers.from(() -> member.watchStats().watchers());
    metrics.mvcc.watchStreams.from(() -> member.watchStats().streams());
    metrics.mvcc.pendingEvents.from(() -> member.watchStats().pendingEvents());
    metrics.mvcc.slowWatchers.from(() -> member.watchStats().slowWatchers());
    connect(metrics.cluster, memberApi.membership());
  }

  private static void connect(ClusterMetrics metrics, MembershipApi api) {
    metrics.members.from(() -> members(api.clusterStatus()));
    metrics.memberHealth.from(() -> health(api.clusterStatus()));
    metrics.notices.from(() -> notices(api.clusterStatus()));
    metrics.failuresTolerated.from(() -> api.clusterStatus().getFailuresTolerated());
    metrics.configuredVoters.from(() -> api.clusterStatus().getConfiguredVoters());
    metrics.paused.from(() -> api.clusterStatus().getPaused() ? 1 : 0);
    metrics.waiting.from(() -> api.waitingFor().isEmpty() ? 0 : 1);
    metrics.otherCluster.from(() -> api.clusterStatus().getOtherClusterId() == 0 ? 0 : 1);
  }

  private static List<Reading> members(ClusterStatus status) {
    Map<List<String>, Integer> counts = new LinkedHashMap<>();
    for (ClusterStatus.Member member : status.getMembersList()) {
      String reachable = Boolean.toString(member.getReachable());
      counts.merge(List.of(member.getRole(), member.getZone(), reachable), 1, Integer::sum);
    }
    return counts.entrySet().stream()
        .map(count -> new Reading(count.getKey(), count.getValue()))
        .toList();
  }

  private static List<Reading> health(ClusterStatus status) {
    return status.getMembersList().stream()
        .map(
            member ->
                List.of(
                    Long.toHexString(member.getId()),
                    member.getName(),
                    member.getHealth(),
                    Boolean.toString(member.getLost())))
        .map(labels -> new Reading(labels, 1))
        .toList();
  }

  private static List<Reading> notices(ClusterStatus status) {
    Map<List<String>, Integer> counts = new LinkedHashMap<>();
    for (ClusterStatus.Notice notice : status.getNoticesList()) {
      counts.merge(List.of(notice.getKind(), Boolean.toString(notice.getAlarm())), 1, Integer::sum);
    }
    return counts.entrySet().stream()
        .map(count -> new Reading(count.getKey(), count.getValue()))
        .toList();
  }

  private static List<Reading> clusterVersion(MemberApi memberApi) {
    String version = memberApi.cluster().clusterVersion();
    return version == null
        ? List.of()
        : List.of(new Reading(List.of(version.substring(0, version.lastIndexOf('.'))), 1));
  }

  private static List<Reading> features(BalsaConfig config) {
    FeatureGates gates = config.featureGates();
    return gates.all().stream()
        .map(
            gate ->
                new Reading(
                    List.of(gate.name(), gate.stage()), gates.isInEffect(gate.name()) ? 1 : 0))
        .toList();
  }

  private static List<Reading> alarms(MemberApi memberApi) {
    return FullStoreAlarm.withAlarmsOfLog(memberApi.cluster()).stream()
        .map(alarm -> new Reading(List.of(Long.toHexString(alarm.memberId()), alarm.typeName()), 1))
        .toList();
  }
}
