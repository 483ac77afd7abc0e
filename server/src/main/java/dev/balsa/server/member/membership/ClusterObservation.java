package dev.balsa.server.member.membership;

import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;

/**
 * A self-managing cluster as its leader sees it.
 *
 * @param members all members including the leader, sorted by id, unsigned
 * @param voterTimeoutNanos how long a voter may be silent before an observer takes its vote
 * @param observerTimeoutNanos how long an observer may be silent; 0 for no limit
 */
public record ClusterObservation(
    long leaderId,
    AutopilotState state,
    List<Observed> members,
    long voterTimeoutNanos,
    long observerTimeoutNanos) {

  public ClusterObservation {
    members = List.copyOf(members);
  }

  /** How well a member follows the leader, from worst to best. */
  public enum Health {
    /** Silent for at least two election timeouts. */
    DOWN,
    /** Disconnected, but not for as long. */
    DISCONNECTED,
    /** It responds, but lacks entries that are older than an election timeout. */
    LAGGING,
    /** It has the log. */
    CURRENT,
    /** Current for at least two election timeouts. */
    STABLE;

    /** Whether this is at least as good as another value. */
    public boolean isAtLeast(Health other) {
      return compareTo(other) >= 0;
    }
  }

  /**
   * A member.
   *
   * @param silentNanos since this leader has last heard from it, or has begun to lead
   * @param corrupt whether a CORRUPT alarm names it
   */
  public record Observed(MemberInfo info, Health health, long silentNanos, boolean corrupt) {

    /** The member's id. */
    public long id() {
      return info.id();
    }

    /** Whether it responds. */
    public boolean isReachable() {
      return health.isAtLeast(Health.LAGGING);
    }
  }

  /** The members that vote. */
  public List<Observed> voters() {
    return members.stream().filter(member -> !member.info().learner()).toList();
  }

  /** The members that do not vote. */
  public List<Observed> learners() {
    return members.stream().filter(member -> member.info().learner()).toList();
  }
}
