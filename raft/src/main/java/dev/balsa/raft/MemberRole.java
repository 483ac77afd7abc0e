package dev.balsa.raft;

/**
 * The behaviour of a member in one role. A role sends messages and changes the log, but only {@link
 * RaftCore} changes role or term: a role requests that with a {@link RoleTransition}.
 */
sealed interface MemberRole permits Follower, Candidate, Leader {

  RaftRole name();

  /** The leader of the term as this role knows it; 0 for none. */
  long leaderId();

  /**
   * Whether this member has heard a leader recently and therefore ignores candidates (Raft thesis,
   * section 4.2.3).
   */
  boolean hasLeaderContact();

  RoleTransition tick();

  /** See {@link RaftCore#idleTicks}. */
  int idleTicks();

  /** Handles a message of the current term, or of a type without a term. */
  RoleTransition step(Message message);

  ProposalResult propose(EntryType type, byte[] data);

  /** Returns false if the read is rejected. */
  boolean readIndex(long context);

  void transferLeadership(long successor);

  /** Whether {@link #flush} would send something. */
  boolean hasUnsent();

  /** Creates the messages for everything that has accumulated since the last call. */
  void flush();
}
