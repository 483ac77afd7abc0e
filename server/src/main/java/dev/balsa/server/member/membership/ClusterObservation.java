package dev.balsa.server.member.membership;

import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.health.MemberHealth;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;
import java.util.Optional;

/**
 * A cluster as its leader sees it.
 *
 * @param members all members including the leader, sorted by id, unsigned
 * @param voterTimeoutNanos how long a voter may be lost before an observer takes its vote
 * @param observerTimeoutNanos how long an observer may be silent; 0 for no limit
 */
public record ClusterObservation(
    long leaderId,
    AutopilotState state,
    List<Observed> members,
    List<Alarm> alarms,
    long voterTimeoutNanos,
    long observerTimeoutNanos) {

  public ClusterObservation {
    members = List.copyOf(members);
    alarms = List.copyOf(alarms);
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
   * @param found the worst that the leader has found, or that the member says about itself
   * @param unfitNanos how long this voter has been lost or slow, less the time that it has not
   */
  public record Observed(
      MemberInfo info,
      Health health,
      long silentNanos,
      boolean corrupt,
      MemberHealth found,
      long unfitNanos,
      Candidacy candidacy) {

    /** A member of which only the progress is known. */
    public Observed(MemberInfo info, Health health, long silentNanos, boolean corrupt) {
      this(info, health, silentNanos, corrupt, MemberHealth.HEALTHY, 0, Candidacy.UNKNOWN);
    }

    /** Returns a copy with what is known besides its progress. */
    public Observed with(MemberHealth otherFound, long otherNanos, Candidacy otherCandidacy) {
      return new Observed(
          info, health, silentNanos, corrupt, otherFound, otherNanos, otherCandidacy);
    }

    /** Whether the cluster cannot count on it at present. */
    public boolean isLost() {
      return found.condition().isLost();
    }

    /** Whether its log is much slower than that of another voter. */
    public boolean isSlow() {
      return found.condition() == Condition.SLOW;
    }

    /** The member's id. */
    public long id() {
      return info.id();
    }

    /** Whether it responds. */
    public boolean isReachable() {
      return health.isAtLeast(Health.LAGGING);
    }
  }

  /** The member with that ID. */
  public Optional<Observed> member(long id) {
    return members.stream().filter(member -> member.id() == id).findFirst();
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
