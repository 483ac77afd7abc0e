package dev.balsa.raft.node;

/**
 * The state of consensus on one member.
 *
 * @param leaderId 0 if no leader is known
 * @param committedIndex the highest log index known to be committed
 * @param leader whether this member leads
 * @param learner whether this member receives the log without a vote
 * @param readsAlone whether a read is linearizable without asking another member
 */
public record NodeStatus(
    long term,
    long leaderId,
    long committedIndex,
    boolean leader,
    boolean learner,
    boolean readsAlone) {

  static final NodeStatus UNKNOWN = new NodeStatus(0, 0, 0, false, false, false);
}
