package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.membership.AutopilotReport;
import dev.balsa.server.member.membership.VoteNotices;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberProfile;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.FormatProto.Release;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Describes the cluster for operators, as this member sees it; needs no leader. Thread-safe. */
final class ClusterStatusReporter {

  private final LocalClusterView cluster;
  private final PeerLink peers;
  private final HealthMonitor monitor;
  private final Supplier<String> waitingFor;
  private volatile long otherClusterId;

  /**
   * @param waitingFor see {@link MembershipApi#waitingFor}
   */
  ClusterStatusReporter(
      LocalClusterView cluster,
      PeerLink peers,
      HealthMonitor monitor,
      Supplier<String> waitingFor) {
    this.cluster = cluster;
    this.peers = peers;
    this.monitor = monitor;
    this.waitingFor = waitingFor;
  }

  void setOtherCluster(long clusterId) {
    otherClusterId = clusterId;
  }

  /** What this member tells the others. */
  AutopilotReport report() {
    AutopilotConfig config = cluster.config().membership().autopilot();
    return new AutopilotReport(
        config.enabled() ? config.voters() : 0, waitingFor.get(), otherClusterId);
  }

  /** The status without asking other members. */
  ClusterStatus local() {
    return status(Map.of());
  }

  /** The status with the reports of the connected members; the others would only delay it. */
  void query(Consumer<ClusterStatus> whenKnown) {
    MemberStatus.ofOthers(
        cluster,
        id -> peers.isConnected(id) ? peers.queriesTo(id) : PeerQueryService.UNREACHABLE,
        responses -> whenKnown.accept(status(responses)));
  }

  private ClusterStatus status(Map<Long, StatusResponse> responses) {
    ClusterSnapshot now = cluster.state().cluster().snapshot();
    AutopilotState state = now.autopilot();
    Map<Long, AutopilotReport> reports = new TreeMap<>(Map.of(cluster.memberId(), report()));
    responses.forEach(
        (id, status) -> AutopilotReport.of(status).ifPresent(r -> reports.put(id, r)));
    long leaderId = cluster.status().leaderId();
    ClusterStatus.Builder status =
        ClusterStatus.newBuilder()
            .setClusterId(cluster.clusterId())
            .setMemberId(cluster.memberId())
            .setLeader(leaderId)
            .setFormat(now.format())
            .setSelfManaging(state.enabled())
            .setPaused(state.paused())
            .setConfiguredVoters(state.enabled() ? state.voters() : 0)
            .setWaitingFor(waitingFor(now, leaderId, reports));
    reports.values().stream()
        .filter(report -> report.otherClusterId() != 0)
        .findFirst()
        .ifPresent(report -> status.setOtherClusterId(report.otherClusterId()));
    Map<Long, HealthReport> fresh = new TreeMap<>();
    responses.forEach((id, answer) -> HealthField.of(answer).ifPresent(r -> fresh.put(id, r)));
    Map<Long, HealthReport> found = monitor.reports(fresh);
    ClusterHealth health = new ClusterHealth(now, found, this::isReachable);
    for (MemberInfo member : now.members()) {
      MemberHealth own = health.of(member.id());
      ClusterStatus.Member.Builder seen = member(member, state, responses.get(member.id()));
      if (found.containsKey(member.id())) {
        seen.setLeaderPriority(found.get(member.id()).getLeaderPriority());
      }
      status.addMembers(
          seen.setHealth(own.condition().label())
              .setHealthDetail(own.detail())
              .setLost(health.isLost(member.id())));
    }
    return status
        .setFailuresTolerated(health.failuresTolerated())
        .addAllNotices(health.notices())
        .build();
  }

  HealthReport healthReport() {
    return monitor.report();
  }

  private boolean isReachable(long id) {
    return id == cluster.memberId() || peers.isConnected(id);
  }

  private String waitingFor(
      ClusterSnapshot now, long leaderId, Map<Long, AutopilotReport> reports) {
    AutopilotState state = now.autopilot();
    AutopilotReport leader = reports.get(leaderId);
    if (!state.enabled() && reports.values().stream().allMatch(each -> each.voters() == 0)) {
      return "";
    } else if (leaderId == 0 && state.isSwapping()) {
      return "a majority of the voters both before and after the swap of %x for %x"
          .formatted(state.swap().demoted(), state.swap().promoted());
    } else if (leaderId == 0) {
      return "a majority of the voters to elect a leader"
          + VoteNotices.lackOfVote(now.members(), cluster.memberId()).map("; "::concat).orElse("");
    } else if (!state.enabled() && (leader == null || leader.voters() == 0)) {
      return "all voters to run with --balsa-join";
    }
    return leader == null ? "" : leader.waitingFor();
  }

  /**
   * @param response null if the member was not asked, or did not respond
   */
  private ClusterStatus.Member.Builder member(
      MemberInfo member, AutopilotState state, StatusResponse response) {
    MemberProfile profile = state.profile(member.id());
    boolean self = member.id() == cluster.memberId();
    boolean observer = state.isObserver(member) || (self && cluster.status().observer());
    ClusterStatus.Member.Builder seen =
        ClusterStatus.Member.newBuilder()
            .setId(member.id())
            .setName(member.name())
            .addAllPeerUrls(member.peerUrls())
            .setRole(!member.learner() ? "voter" : observer ? "observer" : "learner")
            .setZone(profile.zone())
            .setReachable(isReachable(member.id()))
            .setEphemeral(profile.ephemeral())
            .setStopping(profile.isStopping());
    if (self) {
      seen.setRelease(Build.CURRENT.label()).setSupportedFormat(ClusterFormat.LATEST);
      seen.setZone(cluster.zone()).setAppliedIndex(cluster.status().appliedIndex());
    } else if (response != null) {
      Release release = ReleaseReport.of(response);
      seen.setRelease(release.getName()).setSupportedFormat(release.getSupportedFormat());
      seen.setZone(ZoneLabel.of(response)).setAppliedIndex(response.getRaftAppliedIndex());
    }
    return seen;
  }
}
