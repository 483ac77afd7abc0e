package dev.balsa.server.member;

import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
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

  /** The queries to another member. */
  default PeerQueryService queriesTo(long otherId) {
    return PeerQueryService.UNREACHABLE;
  }
}
