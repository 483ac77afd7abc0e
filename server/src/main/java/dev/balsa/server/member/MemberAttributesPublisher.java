package dev.balsa.server.member;

import dev.balsa.raft.node.NodeStatus;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.Attributes;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import java.util.List;

/**
 * Publishes this member's name and client URLs through the log, and the cluster version if it
 * leads. Only then is the member ready: there is a leader, and clients see everything that was
 * acknowledged before the restart.
 *
 * <p>Node agent only; called at every tick and at every change of leader until everything is
 * published.
 */
final class MemberAttributesPublisher {

  private final long memberId;
  private final String name;
  private final List<String> clientUrls;
  private final String clusterVersion;
  private final ClusterState cluster;
  private final EtcdMode etcdMode;
  private final WriteApi writes;
  private final Runnable whenReady;

  /**
   * Ticks without an answer after which the proposal is repeated: a message to the leader may have
   * been lost, and publishing twice does no harm. About a second.
   */
  private static final int RETRY_TICKS = 40;

  private volatile boolean inFlight;

  /** Ticks since the last proposal. Node agent. */
  private int waitedTicks;

  private volatile boolean published;
  private volatile boolean versionInFlight;

  /** Whether a downgrade was started and the version is not back to normal yet. Node agent. */
  private boolean lowered;

  MemberAttributesPublisher(
      MemberConfig config, LocalClusterView cluster, WriteApi writes, Runnable whenReady) {
    this.memberId = cluster.memberId();
    this.name = config.name();
    this.clientUrls = List.copyOf(config.clientUrls());
    this.clusterVersion = config.clusterVersion();
    this.cluster = cluster.state().cluster();
    this.etcdMode = cluster.etcdMode();
    this.writes = writes;
    this.whenReady = whenReady;
  }

  /** Called at each tick. */
  void tick(NodeStatus status) {
    waitedTicks++;
    step(status);
  }

  /** Proposes what has not been published yet. */
  void step(NodeStatus status) {
    if (status.leaderId() == 0) {
      return;
    }
    ClusterSnapshot snapshot = cluster.snapshot();
    String wanted =
        snapshot.downgrade().enabled()
            ? snapshot.downgrade().targetVersion()
            : etcdMode.version(clusterVersion);
    if (status.leader() && !versionInFlight && mustChange(snapshot, wanted)) {
      versionInFlight = true;
      byte[] body = ClusterVersionSetRequest.newBuilder().setVer(wanted).build().toByteArray();
      writes.propose(CommandKind.CLUSTER_VERSION_SET, body, outcome -> versionInFlight = false);
    }
    if (published || !isMember(snapshot) || (inFlight && waitedTicks < RETRY_TICKS)) {
      return;
    }
    inFlight = true;
    waitedTicks = 0;
    byte[] body =
        ClusterMemberAttrSetRequest.newBuilder()
            .setMemberID(memberId)
            .setMemberAttributes(Attributes.newBuilder().setName(name).addAllClientUrls(clientUrls))
            .build()
            .toByteArray();
    writes.propose(CommandKind.CLUSTER_MEMBER_ATTR_SET, body, this::attributesDone);
  }

  /**
   * Whether the leader has to set the cluster version: there is none yet, a downgrade is under way,
   * or one was cancelled.
   */
  private boolean mustChange(ClusterSnapshot snapshot, String wanted) {
    boolean differs = !wanted.equals(snapshot.version());
    lowered = snapshot.downgrade().enabled() || (lowered && differs);
    return differs && (snapshot.version() == null || lowered);
  }

  private void attributesDone(CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Done) {
      published = true;
      whenReady.run();
    }
    inFlight = false; // a refused or lost proposal is repeated at the next tick
  }

  private boolean isMember(ClusterSnapshot snapshot) {
    for (MemberInfo member : snapshot.members()) {
      if (member.id() == memberId) {
        return true;
      }
    }
    return false;
  }
}
