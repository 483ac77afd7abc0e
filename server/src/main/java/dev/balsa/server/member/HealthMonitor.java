package dev.balsa.server.member;

import dev.balsa.raft.RaftRole;
import dev.balsa.raft.RaftStatus;
import dev.balsa.server.member.health.ConditionLog;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.health.LocalProgress;
import dev.balsa.server.member.health.LocalProgress.Standstill;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.member.health.OutageTracker;
import dev.balsa.server.member.health.PeerReports;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.membership.ClusterObservation;
import dev.balsa.server.member.membership.ClusterObservation.Observed;
import dev.balsa.server.member.membership.HealthAssessor;
import dev.balsa.server.member.membership.ProgressTracker;
import dev.balsa.server.member.membership.VoteNotices;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps a member informed of everyone's health, in every cluster. The leader asks all members,
 * judges them, and hands over if it should not lead; the others ask the leader, so that all give
 * the same answer. Node agent only, unless a method says otherwise.
 */
public final class HealthMonitor implements PeriodicTask {

  private static final Log LOG = Log.of(HealthMonitor.class);

  private final LocalClusterView cluster;
  private final PeerLink peers;
  private final NodeConfig node;
  private final AutopilotConfig config;
  private final LocalProgress local;
  private final OutageTracker outages;
  private final PeerReports reports;
  private final LeaderHandover handover;
  private final ConditionLog conditions = new ConditionLog(LOG);
  private final VoteNotices votes;
  private final long firstPollNanos;

  /** Null while this member does not lead. */
  private HealthAssessor assessor;

  private long assessedTerm;
  private volatile Map<Long, MemberHealth> verdicts = Map.of();
  private volatile boolean stopping;

  HealthMonitor(LocalClusterView cluster, PeerLink peers, long nowNanos) {
    this.cluster = cluster;
    this.peers = peers;
    node = cluster.config().node();
    config = cluster.config().membership().autopilot();
    local = new LocalProgress(node.electionNanos(), nowNanos);
    outages =
        new OutageTracker(cluster.memberId(), 2 * config.voterTimeoutNanos(), peers::isConnected);
    reports = new PeerReports(node.electionNanos(), peers::health);
    handover = new LeaderHandover(cluster);
    votes = new VoteNotices(cluster.health(), 2 * node.electionNanos());
    firstPollNanos = nowNanos + node.electionNanos(); // the start has more urgent work
  }

  @Override
  public void run(TaskRun run) {
    long nowNanos = run.nowNanos();
    boolean leads = run.leads();
    if (!leads && assessor != null) {
      assessor = null;
      verdicts = Map.of();
      votes.clear();
    }
    ClusterSnapshot now = cluster.state().cluster().snapshot();
    ConsensusStatus status = cluster.status();
    local.sample(
        cluster.node().logWrites(), status.committedIndex(), status.appliedIndex(), nowNanos);
    outages.sample(now, nowNanos);
    handover.tick(nowNanos, leads);
    if (nowNanos - firstPollNanos >= 0) {
      reports.poll(sources(now, status), nowNanos);
    }
    if (leads && (now.members().size() > 1 || now.autopilot().enabled())) {
      cluster.node().awaitRaftStatus(raft -> true, raft -> assess(raft, nowNanos));
    } else if (leads) {
      votes.clear();
    }
  }

  void onDeposed() {
    handover.deposed();
  }

  /** Without a leader that passes reports on, a member asks the voters itself. */
  private List<Long> sources(ClusterSnapshot now, ConsensusStatus status) {
    long leaderId = status.leaderId();
    boolean relays = peers.isConnected(leaderId);
    return now.members().stream()
        .filter(each -> status.leader() || (relays ? each.id() == leaderId : !each.learner()))
        .map(MemberInfo::id)
        .filter(id -> id != cluster.memberId() && peers.isConnected(id))
        .toList();
  }

  private void assess(RaftStatus status, long nowNanos) {
    if (status.role() != RaftRole.LEADER) {
      return;
    }
    if (assessor == null || assessedTerm != status.term()) {
      assessedTerm = status.term();
      var progress = new ProgressTracker(node.electionNanos(), peers::isConnected, nowNanos);
      assessor =
          new HealthAssessor(
              cluster.memberId(), config.voterTimeoutNanos(), progress, reports, outages);
    }
    ClusterSnapshot now = cluster.state().cluster().snapshot();
    assessor.sample(status, now, firstHand().build(), local.standstill(), nowNanos);
    verdicts = assessor.verdicts();
    observe(status.term(), now)
        .ifPresent(
            observation -> {
              logChanges(observation, nowNanos);
              votes.note(observation, nowNanos);
              if (status.transferTarget() == 0) {
                handover.decide(observation, local.standstill() != Standstill.NONE);
              }
            });
  }

  /** The cluster as of the last sample; empty until this member has led long enough to know. */
  Optional<ClusterObservation> observe(long term, ClusterSnapshot now) {
    if (assessor == null || assessedTerm != term || !assessor.isWarm()) {
      return Optional.empty();
    }
    return Optional.of(
        new ClusterObservation(
            cluster.memberId(),
            now.autopilot(),
            assessor.members(now),
            now.alarms(),
            config.voterTimeoutNanos(),
            node.maintenance().observerTimeoutNanos()));
  }

  private void logChanges(ClusterObservation observation, long nowNanos) {
    conditions.retain(observation.members().stream().map(Observed::id).toList());
    for (Observed member : observation.members()) {
      conditions.note(member.id(), member.info().label(), member.found(), nowNanos);
    }
  }

  /**
   * Notes that this member stops, so that leadership does not return to it. Any thread.
   *
   * @return the voter that should lead next; 0 for the most up-to-date one
   */
  long beginStop() {
    stopping = true;
    long successor = handover.preferredSuccessor();
    return peers.isConnected(successor) ? successor : 0;
  }

  /** What this member tells the others. Any thread. */
  HealthReport report() {
    HealthReport.Builder report = firstHand();
    if (cluster.status().leader()) {
      verdicts.forEach((id, health) -> report.addFindings(HealthBoard.finding(id, health)));
      reports
          .recent()
          .forEach(
              (id, other) -> report.addRelayed(other.toBuilder().clearRelayed().setMember(id)));
    }
    return report.build();
  }

  private HealthReport.Builder firstHand() {
    List<MemberInfo> members = cluster.members();
    HealthReport.Builder report =
        cluster
            .health()
            .toReport(id -> members.stream().anyMatch(member -> member.id() == id))
            .setLeaderPriority(config.leaderPriority())
            .setResting(handover.isResting())
            .setStopping(stopping)
            .setLogWriteNanos(local.logWriteNanos())
            .setAppliedIndex(cluster.node().appliedIndex());
    MemberHealth own = local.health(cluster.node().logWrites());
    return own.equals(MemberHealth.HEALTHY)
        ? report
        : report.addFindings(HealthBoard.finding(cluster.memberId(), own));
  }

  /**
   * The newest report of each member, by its ID. Any thread.
   *
   * @param fresh reports that have just arrived
   */
  public Map<Long, HealthReport> reports(Map<Long, HealthReport> fresh) {
    Map<Long, HealthReport> direct = reports.recent();
    direct.putAll(fresh);
    Map<Long, HealthReport> all = new TreeMap<>();
    HealthReport leader = direct.get(cluster.status().leaderId());
    if (leader != null) {
      leader.getRelayedList().forEach(relayed -> all.put(relayed.getMember(), relayed));
    }
    all.putAll(direct);
    all.put(cluster.memberId(), report());
    return all;
  }
}
