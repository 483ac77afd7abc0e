package dev.balsa.server.member.membership;

import dev.balsa.raft.RaftRole;
import dev.balsa.raft.RaftStatus;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Checks a membership change before it is proposed. The final decision is made when it is applied,
 * see {@link dev.balsa.server.state.apply.MembershipApplier}. Thread-safe.
 */
public final class MembershipPolicy {

  /** How long a member must have been connected to count as healthy; etcd's number. */
  private static final long HEALTHY_NANOS = 5_000_000_000L;

  /**
   * The percentage of the leader's log that a learner must have before it may vote; etcd's number.
   */
  private static final long READY_PERCENT = 90;

  private final long memberId;
  private final ClusterState cluster;
  private final boolean strict;
  private final long tickNanos;
  private final LongUnaryOperator connectedTicks;

  /**
   * Creates the policy of one member.
   *
   * @param strict whether changes that endanger the quorum are refused
   * @param connectedTicks for how many ticks a member has been connected; 0 if it is not
   */
  public MembershipPolicy(
      long memberId,
      ClusterState cluster,
      boolean strict,
      long tickNanos,
      LongUnaryOperator connectedTicks) {
    this.memberId = memberId;
    this.cluster = cluster;
    this.strict = strict;
    this.tickNanos = tickNanos;
    this.connectedTicks = connectedTicks;
  }

  /** The reason to refuse a promotion; null for none. */
  public EtcdError checkPromotion(MemberChange.Promote promote, RaftStatus status) {
    if (status.role() != RaftRole.LEADER) {
      return EtcdError.NOT_LEADER;
    }
    boolean known = promote.memberId() == memberId;
    for (RaftStatus.Peer peer : status.peers()) {
      if (peer.memberId() == promote.memberId()) {
        known = true;
        if (peer.matchIndex() * 100 < status.persistedIndex() * READY_PERCENT) {
          return EtcdError.LEARNER_NOT_READY;
        }
      }
    }
    if (!known) {
      return EtcdError.MEMBER_NOT_FOUND;
    }
    boolean votes =
        cluster.snapshot().members().stream()
            .anyMatch(member -> member.id() == promote.memberId() && !member.learner());
    return votes ? EtcdError.MEMBER_NOT_LEARNER : checkQuorum(promote);
  }

  /** Whether a change removes this member. */
  public boolean isSelf(MemberChange.Remove change) {
    return change.memberId() == memberId;
  }

  /** The outcome of this member's removal, whether or not it has applied that entry. */
  public CommandOutcome afterOwnRemoval() {
    return new CommandOutcome.MembersChanged(
        memberId,
        cluster.snapshot().members().stream().filter(each -> each.id() != memberId).toList());
  }

  /** The voter that stays if a change removes one of two; else 0. */
  public long lastVoterAfter(MemberChange.Remove change) {
    List<Long> voters =
        cluster.snapshot().members().stream()
            .filter(member -> !member.learner())
            .map(MemberInfo::id)
            .toList();
    int removed = voters.indexOf(change.memberId());
    return voters.size() == 2 && removed >= 0 ? voters.get(1 - removed) : 0;
  }

  /** The reason to refuse a change because it endangers the quorum; null for none. */
  public EtcdError checkQuorum(MemberChange change) {
    if (!strict) {
      return null;
    }
    long healthyTicks = HEALTHY_NANOS / tickNanos;
    return new ReconfigurationCheck(
            memberId,
            cluster.snapshot().members(),
            id -> connectedTicks.applyAsLong(id) > 0,
            id -> connectedTicks.applyAsLong(id) >= healthyTicks)
        .fault(change);
  }
}
