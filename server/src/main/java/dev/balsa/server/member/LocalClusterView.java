package dev.balsa.server.member;

import dev.balsa.api.WriteId;
import dev.balsa.raft.node.NodeStatus;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MemberRegistry;
import java.util.List;
import java.util.Optional;

/** The {@link ClusterView} of the running member. */
record LocalClusterView(
    long memberId,
    long clusterId,
    HistoryId history,
    MemberConfig config,
    KvState state,
    RaftNode<?, ?> node,
    HealthBoard health)
    implements ClusterView {

  @Override
  public long foundingId() {
    long value = history.value();
    return HistoryId.isKnown(value) ? value : HistoryId.UNKNOWN;
  }

  @Override
  public boolean wasRemoved(long id) {
    return state.cluster().snapshot().removed().contains(id);
  }

  @Override
  public ConsensusStatus status() {
    // Applied is read before committed: committed never falls, so the pair keeps applied <=
    // committed.
    long applied = node.appliedIndex();
    NodeStatus status = node.status();
    return new ConsensusStatus(
        status.term(),
        status.leaderId(),
        Math.max(applied, status.committedIndex()),
        applied,
        status.leader(),
        status.learner(),
        config.membership().observer());
  }

  @Override
  public List<MemberInfo> members() {
    return state.cluster().snapshot().members();
  }

  @Override
  public List<Alarm> alarms() {
    return state.cluster().snapshot().alarms();
  }

  @Override
  public String clusterVersion() {
    return state.cluster().snapshot().version();
  }

  @Override
  public Downgrade downgrade() {
    return state.cluster().snapshot().downgrade();
  }

  @Override
  public AutopilotState autopilot() {
    return state.cluster().snapshot().autopilot();
  }

  @Override
  public boolean votersFollowSettings() {
    return MemberRegistry.of(state.cluster().snapshot()).votersFollowSettings();
  }

  @Override
  public int format() {
    return state.cluster().snapshot().format();
  }

  @Override
  public Optional<WriteId> ticket() {
    return state.cluster().retries().ticket(node.nextRequestId());
  }

  @Override
  public long electionMillis() {
    return config.node().electionNanos() / 1_000_000;
  }

  @Override
  public String zone() {
    return config.node().zone();
  }

  @Override
  public EtcdMode etcdMode() {
    return state.etcdMode();
  }
}
