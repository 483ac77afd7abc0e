package dev.balsa.server.member;

/**
 * The state of consensus on one member.
 *
 * @param leaderId the leader's member id, 0 if none is known
 * @param committedIndex the highest log index known to be committed
 * @param appliedIndex the highest log index whose effects are visible here; never above {@code
 *     committedIndex}
 * @param leader whether this member leads
 * @param learner whether this member receives the log without a vote
 * @param observer whether this member serves clients even as a learner
 */
public record ConsensusStatus(
    long term,
    long leaderId,
    long committedIndex,
    long appliedIndex,
    boolean leader,
    boolean learner,
    boolean observer) {

  /** The status of a member that does not serve clients as a learner. */
  public ConsensusStatus(
      long term,
      long leaderId,
      long committedIndex,
      long appliedIndex,
      boolean leader,
      boolean learner) {
    this(term, leaderId, committedIndex, appliedIndex, leader, learner, false);
  }

  /** Whether this member serves clients fully, unlike a learner in etcd. */
  public boolean servesClients() {
    return !learner || observer;
  }

  /** Whether a leader is known. */
  public boolean hasLeader() {
    return leaderId != 0;
  }
}
