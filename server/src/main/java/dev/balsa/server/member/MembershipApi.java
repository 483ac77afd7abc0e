package dev.balsa.server.member;

import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.member.membership.ShrinkOutcome;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import java.util.function.Consumer;

/**
 * Changes of membership and leadership, and queries to other members. See {@link MemberApi} for the
 * threading rules.
 */
public interface MembershipApi {

  /**
   * Changes the cluster's membership, by etcd's rules.
   *
   * @param reply gets {@link dev.balsa.server.state.apply.CommandOutcome.MembersChanged} when the
   *     change is in force here, or at the leader for a promotion
   */
  void changeMembers(MemberChange change, CommandReply reply);

  /**
   * Why {@link #changeMembers} would refuse a change at once, because it endangers the quorum; null
   * if it would not. Needs no leader.
   */
  default EtcdError refusalOf(MemberChange change) {
    return null;
  }

  /**
   * Transfers leadership to another member.
   *
   * @param target the voter that is to lead
   * @param whenDone called once, with null when it leads, else with what went wrong
   */
  void moveLeader(long target, Consumer<EtcdError> whenDone);

  /**
   * Changes the configured number of voters of a self-managing cluster. The caller checks the
   * client's permission.
   *
   * @param voters from 1 to {@link dev.balsa.server.state.apply.AutopilotState#MAX_VOTERS}
   */
  default void setVoters(int voters, CommandReply reply) {
    reply.done(new CommandOutcome.Failed(EtcdError.NOT_CAPABLE));
  }

  /**
   * Tries for a few seconds to make one member the only one. The caller checks the client's
   * permission, and that this member has caught up.
   *
   * @param name that member's name, or its ID in hexadecimal
   */
  default void shrinkTo(String name, Consumer<ShrinkOutcome> whenDone) {
    whenDone.accept(new ShrinkOutcome.Refused(EtcdError.NOT_CAPABLE.text()));
  }

  /** Pauses or resumes the autopilot. The caller checks the client's permission. */
  default void setPaused(boolean paused, CommandReply reply) {
    reply.done(new CommandOutcome.Failed(EtcdError.NOT_CAPABLE));
  }

  /** What the autopilot waits for; empty if for nothing, or if this member does not lead. */
  default String waitingFor() {
    return "";
  }

  /** The cluster as this member sees it, without asking others. */
  default ClusterStatus clusterStatus() {
    return ClusterStatus.getDefaultInstance();
  }

  /** The same, completed with what the connected members report. Needs no leader. */
  default void queryClusterStatus(Consumer<ClusterStatus> whenKnown) {
    whenKnown.accept(clusterStatus());
  }

  /**
   * Raises or clears this member's alarm about another cluster of the same name. It shows in the
   * cluster's status and in the metrics, and is not in the log.
   *
   * @param clusterId 0 to clear it
   */
  default void reportOtherCluster(long clusterId) {}

  /** The queries to another member. */
  default PeerQueryService queriesTo(long otherId) {
    return PeerQueryService.UNREACHABLE;
  }
}
