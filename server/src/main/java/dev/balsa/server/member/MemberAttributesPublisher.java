package dev.balsa.server.member;

import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.command.Attributes;
import dev.balsa.server.state.command.ClusterMemberAttrSetRequest;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import java.util.List;

/**
 * Publishes this member's name and client URLs through the log, and the cluster version if it
 * leads. Only then is the member ready: there is a leader, and clients see everything that was
 * acknowledged before the restart. Node agent only.
 */
public final class MemberAttributesPublisher {

  private final long memberId;
  private final String name;
  private final List<String> clientUrls;
  private final String clusterVersion;
  private final LocalClusterView cluster;
  private final EtcdMode etcdMode;
  private final WriteApi writes;
  private final Runnable whenReady;

  private volatile boolean published;

  /** Whether a downgrade was started and the version is not back to normal yet. Node agent. */
  private boolean lowered;

  MemberAttributesPublisher(
      MemberConfig config, LocalClusterView cluster, WriteApi writes, Runnable whenReady) {
    this.memberId = cluster.memberId();
    this.name = config.name();
    this.clientUrls = List.copyOf(config.clientUrls());
    this.clusterVersion = config.clusterVersion();
    this.cluster = cluster;
    this.etcdMode = cluster.etcdMode();
    this.writes = writes;
    this.whenReady = whenReady;
  }

  /** The leader's task that sets the cluster version, if necessary. */
  public void publishVersion(TaskRun run) {
    ClusterSnapshot snapshot = cluster.state().cluster().snapshot();
    String wanted =
        snapshot.downgrade().enabled()
            ? snapshot.downgrade().targetVersion()
            : etcdMode.version(clusterVersion);
    if (mustChange(snapshot, wanted)) {
      byte[] body = ClusterVersionSetRequest.newBuilder().setVer(wanted).build().toByteArray();
      writes.propose(
          CommandKind.CLUSTER_VERSION_SET, body, CommandReply.during(run, outcome -> {}));
    }
  }

  /** Whether the attributes still have to be published, and can be. */
  public boolean isDue() {
    return !published
        && cluster.status().hasLeader()
        && cluster.members().stream().anyMatch(member -> member.id() == memberId);
  }

  /**
   * Proposes the attributes. The next run does not wait for the outcome: a message to the leader
   * may have been lost, and publishing twice does no harm.
   */
  public void publish(TaskRun run) {
    byte[] body =
        ClusterMemberAttrSetRequest.newBuilder()
            .setMemberID(memberId)
            .setMemberAttributes(Attributes.newBuilder().setName(name).addAllClientUrls(clientUrls))
            .build()
            .toByteArray();
    writes.propose(
        CommandKind.CLUSTER_MEMBER_ATTR_SET, body, outcome -> attributesDone(run, outcome));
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

  private void attributesDone(TaskRun run, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Done) {
      published = true;
      whenReady.run();
    } else {
      run.againWithin(0);
    }
  }
}
