package dev.balsa.raft.node;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftCore;

/**
 * Decides when a leader that is the only voter may answer linearizable reads by itself. Node agent
 * only.
 *
 * <p>No other member can acknowledge writes then. But others could until a moment ago, and another
 * one may be able to a moment before this member notices:
 *
 * <pre>
 *   A leads, A and B vote. Entry 10 removes B,    A leads, the only voter; B learns. Entry 10
 *   entry 11 is a write of a client of B.         makes B a voter. A is slow to apply it.
 *   Both are committed. B applies both, and       B has applied it, accepts clients, and forwards
 *   answers its client.                           entry 11, which A commits alone. B applies it,
 *                                                 and answers its client.
 *   A applies 10, and is the only voter.          A is still the only voter as far as it knows.
 *   A read at A, before A has applied 11,         A read at A, before A has applied 11,
 *   would miss an acknowledged write.             would miss an acknowledged write.
 * </pre>
 *
 * <p>Every acknowledged write was committed, and so is in the leader's log. [INVARIANT] A member
 * answers reads by itself only while its log has no membership change that it has not applied, and
 * only once it has applied everything that was in its log when it became the only voter; for a new
 * leader that includes its own first entry.
 */
final class SingleVoterReads {

  private final RaftCore core;

  /** Whether this member was the leader and only voter at the last check. */
  private boolean alone;

  /** The term in which that began. */
  private long term;

  /** The end of the log at that time. */
  private long sinceIndex;

  /** The result of the last check. */
  private boolean allowed;

  SingleVoterReads(RaftCore core) {
    this.core = core;
  }

  /**
   * Checks again; must be called before other members learn of a change.
   *
   * @param appliedIndex the index up to which reads here see the log
   * @return whether this member may answer reads by itself
   */
  boolean check(long appliedIndex) {
    boolean leadsAlone = leadsAlone();
    if (leadsAlone && (!alone || core.term() != term)) {
      term = core.term();
      sinceIndex = core.lastIndex();
    }
    alone = leadsAlone;
    allowed = alone && appliedIndex >= sinceIndex;
    return allowed;
  }

  /**
   * Whether this member leads and is the only one, also after all membership changes in the log. A
   * learner may be an observer, which acknowledges writes of its clients as soon as it has applied
   * them, perhaps before this member has.
   */
  private boolean leadsAlone() {
    Members members = core.members();
    return core.isLeader()
        && members.voters().size() == 1
        && members.voters().get(0) == core.memberId()
        && members.learners().isEmpty()
        && !members.isJoint()
        && !core.isChangingMembers();
  }

  /** Notes a membership change: being the only voter counts as starting anew. */
  void membersChanged() {
    alone = false;
  }

  /** Whether another check may allow what the last one did not. */
  boolean isDue(long appliedIndex) {
    return !allowed && leadsAlone() && (!alone || appliedIndex >= sinceIndex);
  }
}
