package dev.balsa.raft;

import dev.balsa.raft.quorum.VoteResult;
import java.util.HashSet;
import java.util.Set;

/**
 * Requests votes: as a pre-candidate, which keeps its term, or as a candidate in a new term.
 *
 * <p>Its own vote counts at once: the outbox sends no request before that vote is on disk, so no
 * answer can arrive earlier.
 */
final class Candidate implements MemberRole {

  private final MemberState member;
  private final boolean preVote;
  private final int timeoutTicks;
  private final Set<Long> granted = new HashSet<>();
  private final Set<Long> refused = new HashSet<>();
  private int ticks;

  /** Whether the leader has asked this member to take over. */
  private boolean forced;

  Candidate(MemberState member, boolean preVote, int timeoutTicks) {
    this.member = member;
    this.preVote = preVote;
    this.timeoutTicks = timeoutTicks;
  }

  /** Requests a vote from every other voter. If there is none, the election is decided at once. */
  RoleTransition requestVotes(boolean forced) {
    this.forced = forced;
    granted.add(member.id);
    MessageType type = preVote ? MessageType.PRE_VOTE : MessageType.VOTE;
    long term = preVote ? member.term() + 1 : member.term();
    RaftLog log = member.log;
    RoleTransition decision = outcome();
    if (decision == RoleTransition.STAY) {
      long commit = member.announcedCommit();
      for (long voter : member.membership.otherVoters().toArray()) {
        member.outbox.send(
            Message.voteRequest(
                    type, member.id, voter, term, log.lastIndex(), log.lastTerm(), forced)
                .withCommit(commit, log.termAt(commit)));
      }
    }
    return decision;
  }

  /**
   * The role of a member without a leader that learns of a committed configuration change. A
   * candidate gives up, because it would count votes by an outdated configuration. A successor
   * tries again once it has applied the change: its leader has stepped down for it.
   */
  static Follower afterConfChange(MemberRole role, MemberState member, int timeoutTicks) {
    Follower follower = new Follower(member, 0, timeoutTicks);
    follower.deferCampaign(role instanceof Candidate candidate && candidate.forced);
    return follower;
  }

  @Override
  public RaftRole name() {
    return preVote ? RaftRole.PRE_CANDIDATE : RaftRole.CANDIDATE;
  }

  @Override
  public long leaderId() {
    return 0;
  }

  @Override
  public boolean hasLeaderContact() {
    return false;
  }

  @Override
  public RoleTransition tick() {
    ticks++;
    return ticks >= timeoutTicks ? RoleTransition.CAMPAIGN : RoleTransition.STAY;
  }

  @Override
  public int idleTicks() {
    return 0;
  }

  @Override
  public RoleTransition step(Message message) {
    if (message.isFromLeader()) {
      return RoleTransition.FOLLOW_SENDER;
    }
    MessageType awaited = preVote ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY;
    boolean isStale = preVote && !message.reject() && message.term() != member.term() + 1;
    if (message.type() != awaited || isStale) {
      return RoleTransition.STAY;
    }
    // The first answer counts; a doubled message changes nothing.
    if (!granted.contains(message.from()) && !refused.contains(message.from())) {
      (message.reject() ? refused : granted).add(message.from());
    }
    return outcome();
  }

  private RoleTransition outcome() {
    VoteResult result = member.membership.quorum().tally(granted::contains, refused::contains);
    return switch (result) {
      case WON -> preVote ? RoleTransition.WON_PRE_VOTE : RoleTransition.WON_ELECTION;
      case LOST -> preVote ? RoleTransition.STEP_DOWN : RoleTransition.LOST_ELECTION;
      case PENDING -> RoleTransition.STAY;
    };
  }

  @Override
  public ProposalResult propose(EntryType type, byte[] data) {
    return ProposalResult.NO_LEADER;
  }

  @Override
  public boolean readIndex(long context) {
    return false;
  }

  @Override
  public void transferLeadership(long successor) {
    // A candidate knows no leader that could transfer leadership.
  }

  @Override
  public boolean hasUnsent() {
    return false;
  }

  @Override
  public void flush() {
    // The requests were sent when the election started.
  }
}
