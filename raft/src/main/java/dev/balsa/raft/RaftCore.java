package dev.balsa.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One member of a Raft group, as a value machine: its inputs are the events ({@link #tick}, {@link
 * #step}, {@link #propose}, {@link #persisted}, {@link #applied}) and its output is the work to do
 * ({@link #ready}). It has no clock, no thread, no disk and no network; the same calls give the
 * same answers.
 *
 * <p>Not thread-safe: one thread owns it. The lists it returns are immutable and may be passed to
 * other threads.
 *
 * <p>This class implements the rules for all servers: it compares terms, grants votes and changes
 * roles. The rules for one role are in the class of that role.
 *
 * <p>A violated invariant throws {@link IllegalStateException}. The caller must then stop this
 * member, because continuing could lose data.
 */
public final class RaftCore {

  private final RaftConfig config;
  private final ElectionTimeouts timeouts;
  final MemberState member;
  private MemberRole role;
  private SoftState reportedSoft;

  /**
   * Starts a member as a follower from its durable state.
   *
   * @throws IllegalArgumentException if what was restored does not fit together
   */
  public RaftCore(RaftConfig config, RandomGenerator random, RestoredState restored) {
    this.config = config;
    this.timeouts = new ElectionTimeouts(config, random);
    this.member = new MemberState(config, restored);
    this.role = new Follower(member, 0, timeouts.election());
    reportedSoft = new SoftState(0, RaftRole.FOLLOWER);
  }

  // ---- what happened ----

  /** Advances time by one tick. */
  public void tick() {
    member.ticks++;
    member.outbox.tick();
    decide(role.tick(), null);
  }

  /** The number of ticks that may come late: with the first that may send or change something. */
  public int idleTicks() {
    return role.idleTicks();
  }

  /**
   * A message has arrived.
   *
   * @throws IllegalArgumentException if it is for another member
   */
  public void step(Message message) {
    if (message.to() != member.id) {
      throw new IllegalArgumentException(
          "member " + member.id + " received a message addressed to " + message.to());
    }
    if (message.from() == member.id) {
      return;
    }
    if (!role.hasLeaderContact() && member.learnsOfConfChange(message)) {
      role = Candidate.afterConfChange(role, member, timeouts.election());
    }
    if (message.term() > member.term()) {
      if (entersNewTerm(message)) {
        enterTermOf(message);
      } else if (isIgnoredCandidate(message)) {
        return;
      }
    } else if (message.term() != 0 && message.term() < member.term()) {
      replyToStaleMessage(message);
      return;
    }
    if (message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE) {
      handleVoteRequest(message);
    } else if (message.type() == MessageType.PROPOSE) {
      ForwardedProposals.take(message, role, member);
      if (role instanceof Leader leader) {
        leader.proposedBy(message.from());
      }
    } else {
      decide(role.step(message), message);
    }
  }

  /** Starts an election now if this member may be elected, without waiting for a timeout. */
  public void campaign() {
    if (role.name() != RaftRole.LEADER) {
      campaign(config.preVote(), false);
    }
  }

  /** Asks for data to be put into the log. The data must not be changed afterwards. */
  public ProposalResult propose(EntryType type, byte[] data) {
    return role.propose(type, data);
  }

  /**
   * Asks for an index at which a read is linearizable; {@link Ready#readStates} will answer. There
   * may be no answer, when messages or leaders get lost: ask again then, with another number.
   *
   * @param context a number that this member has not used before
   * @return false if there will be no answer: no leader is known, or too many reads wait
   */
  public boolean readIndex(long context) {
    return role.readIndex(context);
  }

  /**
   * The persist part of the last {@link Ready} that had one is durable.
   *
   * @param term {@link Ready#persistTerm} of it
   * @param index {@link Ready#persistIndex} of it
   */
  public void persisted(long term, long index) {
    long announced = member.announcedCommit();
    SnapshotMetadata installed = member.outbox.persisted(term, index);
    if (installed != null) {
      // Not before: the state machine may still have been applying older changes.
      member.membership.become(installed.members());
      member.snapshot = installed;
    }
    if (role instanceof Leader leader) {
      leader.persisted(announced);
    }
  }

  /** The state machine has applied the entries up to this index. */
  public void applied(long index) {
    if (!member.log.appliedTo(index)) {
      return;
    }
    switch (role) {
      case Leader leader -> leader.applied();
      case Follower follower when follower.hasPendingTransfer() && mayCampaign() ->
          campaign(false, true);
      case Follower _, Candidate _ -> {}
    }
  }

  /**
   * The state machine applies a configuration change; to be called in log order, before {@link
   * #applied} for its entry.
   *
   * @return the configuration from now on
   * @throws IllegalArgumentException if the change makes no sense in the present configuration,
   *     which stays as it is; it is the same on every member
   */
  public Members applyConfChange(ConfChange change) {
    Members next = MembershipChange.apply(member.membership.members(), change);
    member.membership.become(next);
    if (role instanceof Leader leader) {
      decide(leader.membershipChanged(), null);
    }
    return next;
  }

  /** The entries up to this index, which must be applied, need not be kept in memory any longer. */
  public void compactLog(long index) {
    member.log.compactTo(index);
  }

  /**
   * Forgets entries that are applied: those up to {@code unneeded}, and of those up to {@code
   * dispensable} the oldest, as long as the entries in memory are larger than {@code maxBytes}. For
   * a caller that keeps entries for slow followers, but not any number of them.
   */
  public void compactLog(long unneeded, long dispensable, long maxBytes) {
    member.log.compactTo(unneeded);
    member.log.compactWhileAbove(maxBytes, dispensable);
  }

  /**
   * A snapshot of the state machine is durable: SNAPSHOT messages name it as long as the log goes
   * on from there. Entries that it contains are kept until {@link #compactLog}, so that slow
   * followers can still be served from memory.
   */
  public void snapshotted(SnapshotMetadata mark) {
    if (mark.index() > member.log.commit()) {
      throw new IllegalStateException(
          "snapshot index " + mark.index() + " is beyond the commit index " + member.log.commit());
    }
    member.snapshot = mark;
  }

  /**
   * Hands leadership over to a voter, as soon as it has the whole log. A leader gives up after an
   * election timeout and goes on; until then it refuses proposals. A follower asks its leader.
   */
  public void transferLeadership(long to) {
    role.transferLeadership(to);
  }

  /** Reports that a message to this member was probably lost. */
  public void reportUnreachable(long id) {
    if (role instanceof Leader leader) {
      leader.unreachable(id);
    }
  }

  /**
   * Reports that a member's process has probably ended. If it is the leader, this member campaigns
   * after a short random delay instead of the election timeout.
   */
  public void reportGone(long id) {
    if (role instanceof Follower follower) {
      follower.leaderExited(id, timeouts.afterLeaderExit());
    }
  }

  /** Sets whether to wait {@code patienceTicks} longer than others, as at the start. */
  public void setPatient(boolean patient) {
    if (timeouts.setDelayed(patient) && role instanceof Follower follower) {
      follower.setTimeout(timeouts.election());
    }
  }

  /** The snapshot that a SNAPSHOT message asked for is on its way; the log continues after it. */
  public void snapshotSent(long id, long index) {
    if (role instanceof Leader leader) {
      leader.snapshotSent(id, index);
    }
  }

  /** The transfer of a snapshot that a SNAPSHOT message asked for has ended, well or not. */
  public void reportSnapshot(long id, boolean ok) {
    if (role instanceof Leader leader) {
      leader.snapshotEnded(id, ok);
    }
  }

  // ---- what to do ----

  /** Whether there is work to do, which {@link #ready} returns. */
  public boolean hasReady() {
    return role.hasUnsent()
        || member.outbox.hasWork()
        || member.log.hasCommittedToHandOut()
        || member.hasReadStates()
        || softChanged();
  }

  /** Returns the work to do next. Each item is returned once. */
  public Ready ready() {
    if (role.hasUnsent()) {
      role.flush();
    }
    SoftState soft = null;
    if (softChanged()) {
      soft = new SoftState(role.leaderId(), role.name());
      reportedSoft = soft;
    }
    return member.outbox.makeReady(
        member.log.takeCommitted(config.maxCommittedBytes()), member.takeReadStates(), soft);
  }

  private boolean softChanged() {
    return reportedSoft.role() != role.name() || reportedSoft.leaderId() != role.leaderId();
  }

  // ---- terms, votes and roles (Raft paper, figure 2, "Rules for Servers") ----

  /** Whether a message with a newer term moves this member into that term. */
  private boolean entersNewTerm(Message message) {
    return switch (message.type()) {
      // A pre-vote names a term that no member has entered yet.
      case PRE_VOTE -> false;
      // A granted pre-vote has the requested term; a rejected one has the voter's own.
      case PRE_VOTE_REPLY -> message.reject();
      case VOTE -> !isIgnoredCandidate(message);
      default -> true;
    };
  }

  /**
   * Leader stickiness (Raft thesis, section 4.2.3): a member that hears a leader ignores
   * candidates.
   */
  private boolean isIgnoredCandidate(Message message) {
    boolean isVoteRequest =
        message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
    return isVoteRequest && config.checkQuorum() && role.hasLeaderContact() && !message.isForced();
  }

  private void enterTermOf(Message message) {
    member.ballot.enterTerm(message.term());
    becomeFollower(message.isFromLeader() ? message.from() : 0);
  }

  private void replyToStaleMessage(Message message) {
    switch (message.type()) {
      // A candidate with an old term learns the newer one (Raft paper, section 5.1).
      case PRE_VOTE -> replyToVote(MessageType.PRE_VOTE_REPLY, message.from(), member.term(), true);
      case VOTE -> replyToVote(MessageType.VOTE_REPLY, message.from(), member.term(), true);
      // A leader of an old term learns the newer one and steps down. Otherwise a member with a
      // newer term could neither follow it nor, because of leader stickiness, be elected.
      case APPEND, HEARTBEAT ->
          member.outbox.send(Message.heartbeatReply(member.id, message.from(), member.term(), 0));
      default -> {
        // An outdated message of any other type has no effect.
      }
    }
  }

  private void replyToVote(MessageType type, long to, long term, boolean reject) {
    long commit = member.announcedCommit();
    long commitTerm = member.log.termAt(commit);
    member.outbox.send(Message.voteReply(type, member.id, to, term, reject, commit, commitTerm));
  }

  private void handleVoteRequest(Message message) {
    boolean preVote = message.type() == MessageType.PRE_VOTE;
    long vote = member.ballot.vote();
    boolean canVote =
        vote == message.from()
            || (vote == 0 && role.leaderId() == 0)
            || (preVote && message.term() > member.term());
    boolean isUpToDate = member.log.isUpToDate(message.index(), message.logTerm());
    boolean grant = canVote && isUpToDate;
    if (grant && !preVote) {
      member.ballot.voteFor(message.from());
    }
    if (role instanceof Follower follower) {
      if (grant && !preVote) {
        follower.restartElectionTimer();
      } else if (!isUpToDate && !follower.hasLeaderContact() && config.patienceTicks() > 0) {
        follower.shortenElectionTimer(timeouts.afterRejectedCandidate());
      }
    }
    MessageType type = preVote ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY;
    long term = grant ? message.term() : member.term();
    replyToVote(type, message.from(), term, !grant);
    if (preVote && role.name() == RaftRole.PRE_CANDIDATE) {
      resolveConcurrentPreVote(message, grant);
    }
  }

  /**
   * Resolves two simultaneous pre-votes: the member with the older log, or of equal logs the
   * smaller id, gives way. Otherwise both would win the pre-vote, vote for themselves and split the
   * votes. A rival whose log is older no longer trusts the old leader, so this member requests its
   * pre-vote again at once.
   */
  private void resolveConcurrentPreVote(Message request, boolean granted) {
    RaftLog log = member.log;
    boolean sameLog = request.index() == log.lastIndex() && request.logTerm() == log.lastTerm();
    if (!granted && !sameLog) {
      campaign(true, false);
    } else if (granted && (!sameLog || Long.compareUnsigned(request.from(), member.id) > 0)) {
      role = new Follower(member, 0, timeouts.afterLostElection());
    }
  }

  private void decide(RoleTransition decision, Message message) {
    switch (decision) {
      case STAY -> {}
      case CAMPAIGN -> campaign(config.preVote(), false);
      case CAMPAIGN_FORCED -> campaign(false, true);
      case WON_PRE_VOTE -> startElection(false);
      case WON_ELECTION -> role = new Leader(member);
      case STEP_DOWN -> becomeFollower(0);
      case LOST_ELECTION -> role = new Follower(member, 0, timeouts.afterLostElection());
      case FOLLOW_SENDER -> {
        becomeFollower(message.from());
        decide(role.step(message), message);
      }
    }
  }

  private void becomeFollower(long leaderId) {
    role = new Follower(member, leaderId, timeouts.election());
  }

  private void campaign(boolean preVote, boolean forced) {
    if (!mayCampaign()) {
      if (role instanceof Follower follower) {
        follower.deferCampaign(forced);
      } else {
        becomeFollower(0);
      }
    } else if (preVote) {
      Candidate candidate = new Candidate(member, true, timeouts.preVoteRetry());
      role = candidate;
      decide(candidate.requestVotes(false), null);
    } else {
      startElection(forced);
    }
  }

  private void startElection(boolean forced) {
    member.ballot.enterTerm(member.term() + 1);
    member.ballot.voteFor(member.id);
    Candidate candidate = new Candidate(member, false, timeouts.election());
    role = candidate;
    decide(candidate.requestVotes(forced), null);
  }

  /**
   * Whether this member may campaign. With a committed configuration change that it has not applied
   * it would count votes by an outdated configuration.
   */
  private boolean mayCampaign() {
    RaftLog log = member.log;
    return member.membership.isSelfVoter()
        && !log.isWaitingForSnapshot()
        && log.firstConfChangeBetween(log.applied(), log.commit()) == 0;
  }

  // ---- queries ----

  /** This member's id. */
  public long memberId() {
    return member.id;
  }

  /** The role. */
  public RaftRole role() {
    return role.name();
  }

  /** Whether this member is the leader of its term, as far as it knows. */
  public boolean isLeader() {
    return role.name() == RaftRole.LEADER;
  }

  /** The leader of the term, 0 if unknown. */
  public long leaderId() {
    return role.leaderId();
  }

  /** Whether a snapshot has yet to be persisted with a {@link Ready}; nothing is applied before. */
  public boolean awaitsSnapshot() {
    return member.log.isWaitingForSnapshot();
  }

  /** The term. */
  public long term() {
    return member.term();
  }

  /** The highest index known to be committed. */
  public long commitIndex() {
    return member.log.commit();
  }

  /** The highest index that the state machine has applied. */
  public long appliedIndex() {
    return member.log.applied();
  }

  /** The end of the log. */
  public long lastIndex() {
    return member.log.lastIndex();
  }

  /** The first entry that is still in memory. */
  public long firstIndex() {
    return member.log.firstIndex();
  }

  /** The entries after {@link #appliedIndex}, on a member that does not await a snapshot. */
  public List<Entry> unapplied() {
    return member.log.slice(appliedIndex(), lastIndex(), Long.MAX_VALUE, Integer.MAX_VALUE);
  }

  /** The configuration as applied. */
  public Members members() {
    return member.membership.members();
  }

  /** The rules and state of the leader; null if this member does not lead. */
  Leader leader() {
    return role instanceof Leader leader ? leader : null;
  }

  /** The log itself, for tests of this package. */
  RaftLog log() {
    return member.log;
  }

  /** Whether this member leads and may have a change of members in its log, not applied yet. */
  public boolean isChangingMembers() {
    return role instanceof Leader leader && leader.isChangingMembers();
  }

  /** A snapshot of the state of this member. */
  public RaftStatus status() {
    return RaftStatus.of(member, role);
  }
}
