package dev.balsa.raft;

import java.util.List;

/**
 * The leader of one term: accepts proposals, replicates and commits them. This object lives as long
 * as the leadership, and with it all knowledge about the followers.
 */
final class Leader implements MemberRole {

  private static final byte[] NOTHING = {};

  private final MemberState member;
  private final RaftConfig config;
  private final RaftLog log;
  private final Replicator peers;
  private final ReadRounds reads;

  /**
   * The newest entry that may be a configuration change. Invariant: the next one is appended only
   * when this is applied, so at most one is under way (Raft thesis, section 4.1).
   */
  private long pendingConfIndex;

  /** The entry that this leader must not commit, see {@link RemovalHandover}; 0 for none. */
  private long ownRemoval;

  /**
   * Whether an entry of this term is committed. Before that the leader does not know what is
   * committed (Raft paper, section 8), and so answers no read and changes no configuration.
   */
  private boolean committedInTerm;

  /** The data of the entries behind the commit index. Invariant: 0 when there is none. */
  private long uncommittedBytes;

  /**
   * The member to which leadership is being transferred; 0 for none. While it is set, proposals are
   * rejected.
   */
  private long successor;

  private int transferTicks;

  private int heartbeatTicks;
  private int quorumTicks;

  /**
   * Whether this member has led for less than an election timeout. It stays leader even if no
   * quorum answers in that time: on an overloaded machine, the first answers may take longer, and
   * members would elect one leader after another.
   */
  private boolean isNew = true;

  /**
   * Whether the log or the progress of a follower has changed, so that {@link #flush} may have
   * messages to send.
   */
  private boolean sendDue;

  /**
   * Whether followers learn a new commit index only with the next entries; see {@link
   * LeaderPacing#withholdCommits}.
   */
  private boolean withholdsCommits;

  Leader(MemberState member) {
    this.member = member;
    config = member.config;
    log = member.log;
    peers = new Replicator(member);
    reads = new ReadRounds(member, peers);
    pendingConfIndex = log.lastIndex();
    uncommittedBytes = log.bytesBetween(log.commit(), log.lastIndex());
    long change = log.firstConfChangeBetween(log.commit(), log.lastIndex());
    ownRemoval = change != 0 && RemovalHandover.appliesTo(log.at(change), member) ? change : 0;
    append(EntryType.NORMAL, NOTHING);
  }

  @Override
  public RaftRole name() {
    return RaftRole.LEADER;
  }

  @Override
  public long leaderId() {
    return member.id;
  }

  @Override
  public boolean hasLeaderContact() {
    // With checkQuorum a leader without a quorum has already stepped down.
    return true;
  }

  long successor() {
    return successor;
  }

  private void append(EntryType type, byte[] data) {
    Entry entry = new Entry(member.term(), log.lastIndex() + 1, type, data);
    log.append(entry);
    uncommittedBytes += entry.sizeBytes();
    if (type != EntryType.NORMAL) {
      pendingConfIndex = entry.index();
      ownRemoval = RemovalHandover.appliesTo(entry, member) ? entry.index() : 0;
    }
    sendDue = true;
  }

  /** Whether the log may contain a configuration change that is not applied yet. */
  boolean isChangingMembers() {
    return pendingConfIndex > log.applied();
  }

  @Override
  public ProposalResult propose(EntryType type, byte[] data) {
    if (successor != 0) {
      return ProposalResult.LEADER_TRANSFERRING;
    }
    // A new leader ends a joint configuration only when its first entry is applied; until then,
    // another change would get into the log before that end.
    if (type != EntryType.NORMAL
        && (isChangingMembers() || !committedInTerm || member.membership.members().autoLeave())) {
      return ProposalResult.CONF_CHANGE_PENDING;
    }
    if (uncommittedBytes > 0 && uncommittedBytes + data.length > config.maxUncommittedBytes()) {
      return ProposalResult.UNCOMMITTED_LIMIT;
    }
    append(type, data);
    return ProposalResult.ACCEPTED;
  }

  @Override
  public boolean readIndex(long context) {
    return reads.add(member.id, context);
  }

  @Override
  public RoleTransition tick() {
    if (successor != 0 && ++transferTicks >= config.electionTicks()) {
      successor = 0;
      maybeCommit(); // repeats the transfer if its own removal waits
    }
    if (++quorumTicks >= config.electionTicks()) {
      quorumTicks = 0;
      boolean hasQuorum = peers.checkQuorumActivity();
      if (config.checkQuorum() && !hasQuorum && !isNew) {
        return RoleTransition.STEP_DOWN;
      }
      isNew = false;
    }
    if (++heartbeatTicks >= config.heartbeatTicks()) {
      heartbeatTicks = 0;
      peers.sendHeartbeats(reads.newest());
    }
    return RoleTransition.STAY;
  }

  @Override
  public int idleTicks() {
    return successor == 0 ? config.heartbeatTicks() - heartbeatTicks - 1 : 0;
  }

  @Override
  public RoleTransition step(Message message) {
    if (message.isFromLeader()) {
      throw new IllegalStateException(
          "two leaders in term " + member.term() + ": " + member.id + " and " + message.from());
    }
    switch (message.type()) {
      case READ_INDEX -> handleReadRequest(message);
      case TRANSFER_LEADER -> transferLeadership(message.context());
      case APPEND_REPLY, HEARTBEAT_REPLY -> {
        Progress peer = peers.find(message.from());
        if (peer != null) {
          peer.markActive();
          handleReply(peer, message);
        }
      }
      default -> {
        // A late vote reply.
      }
    }
    return RoleTransition.STAY;
  }

  private void handleReadRequest(Message request) {
    if (committedInTerm && isConfirmedBySender(request)) {
      reads.answer(request.from(), request.context(), log.commit());
      sendDue = true;
    } else {
      reads.add(request.from(), request.context());
    }
  }

  /**
   * Whether the sender of a request and this member are a quorum of this term, so that no round is
   * needed; see {@link ReadRounds}.
   */
  private boolean isConfirmedBySender(Message request) {
    return request.logTerm() == member.term()
        && member.membership.quorum().reached(id -> id == member.id || id == request.from() ? 1 : 0)
            == 1;
  }

  private void handleReply(Progress peer, Message message) {
    if (message.type() == MessageType.HEARTBEAT_REPLY) {
      handleHeartbeatReply(peer, message.context());
    } else if (message.reject()) {
      handleRejection(peer, message);
    } else {
      handleAcceptance(peer, message.index());
    }
  }

  private void handleHeartbeatReply(Progress peer, long round) {
    peer.ackRound(round);
    confirmReads();
    peer.allowProbe(member.ticks);
    if (peer.isStalled(member.ticks)) {
      peers.probe(peer);
    }
    if (peer.match() < log.lastIndex()) {
      sendDue = true;
    }
  }

  private void handleRejection(Progress peer, Message message) {
    // The leader's half of the fast backup: entries with a greater term than the follower has at
    // the hint cannot match.
    boolean hasTermHint = message.logTerm() != 0 || message.rejectHint() == 0;
    long hint =
        hasTermHint
            ? log.lastIndexWithTermAtMost(message.rejectHint(), message.logTerm())
            : Math.min(message.rejectHint(), log.lastIndex()); // etcd 3.4 gives an index alone
    if (hasTermHint && peers.isStoredAfter(hint)) {
      hint = log.history().lastIndexWithTermAtMost(hint, message.logTerm());
    }
    if (peer.refused(message.index(), hint)) {
      sendDue = true;
    }
  }

  private void handleAcceptance(Progress peer, long index) {
    if (index > log.lastIndex()) {
      throw new IllegalStateException(
          "member "
              + peer.id
              + " accepted index "
              + index
              + ", but the log ends at "
              + log.lastIndex());
    }
    if (peer.accepted(index, peers.floor())) {
      maybeCommit();
      if (peer.id == successor) {
        transferIfCaughtUp(peer);
      }
    }
    sendDue = true;
  }

  /**
   * More of the leader's own log is on disk, which may commit entries.
   *
   * @param announcedBefore what {@link MemberState#announcedCommit} was until now
   */
  void persisted(long announcedBefore) {
    sendDue |= member.announcedCommit() > announcedBefore;
    maybeCommit();
  }

  /**
   * Commits what a quorum has on disk, if it is of this term: older entries are committed only by
   * way of a newer one (Raft paper, section 5.4.2 and figure 8).
   */
  private void maybeCommit() {
    long reached = member.membership.quorum().reached(peers::matchOf);
    if (ownRemoval != 0 && reached >= ownRemoval) {
      member.membership.otherVoters().forEach(this::transferLeadership);
      reached = ownRemoval - 1;
    }
    long before = log.commit();
    if (reached > before && log.termAt(reached) == member.term()) {
      log.commitTo(reached);
      uncommittedBytes -= log.bytesBetween(before, reached);
      committedInTerm = true;
      sendDue = true;
    }
  }

  private void confirmReads() {
    if (reads.confirm(member.membership.quorum().reached(peers::ackedRoundOf))) {
      sendDue = true;
    }
  }

  /** A client of that member waits until the log up to its present end is applied there. */
  void proposedBy(long id) {
    peers.awaitsCommit(id, log.lastIndex());
  }

  /** Proposes the end of a joint configuration once that configuration is applied. */
  void applied() {
    if (member.membership.members().autoLeave()
        && pendingConfIndex <= log.applied()
        && committedInTerm) {
      append(EntryType.CONF_CHANGE_V2, NOTHING);
    }
  }

  /** Adopts a new configuration. A leader that is no longer a voter steps down. */
  RoleTransition membershipChanged() {
    peers.updateMembers();
    if (!member.membership.isSelfVoter()) {
      // Tells the others that the change is committed, and asks the most advanced voter to take
      // over.
      peers.replicate(true);
      Progress transferee = peers.mostAdvanced();
      if (transferee != null) {
        member.outbox.send(Message.timeoutNow(member.id, transferee.id, member.term()));
      }
      return RoleTransition.STEP_DOWN;
    }
    if (successor != 0 && !member.membership.isVoter(successor)) {
      successor = 0;
    }
    maybeCommit();
    confirmReads();
    sendDue = true;
    return RoleTransition.STAY;
  }

  @Override
  public void transferLeadership(long to) {
    Progress peer = peers.find(to);
    if (peer == null || !member.membership.isVoter(to) || to == successor) {
      return;
    }
    successor = to;
    transferTicks = 0;
    sendDue = true;
    transferIfCaughtUp(peer);
  }

  /** Sends TIMEOUT_NOW once the target has the whole log; until then replication continues. */
  private void transferIfCaughtUp(Progress peer) {
    if (peer.match() == log.lastIndex()) {
      member.outbox.send(Message.timeoutNow(member.id, peer.id, member.term()));
    }
  }

  void withholdCommits(boolean withhold) {
    if (withholdsCommits && !withhold) {
      sendDue = true;
    }
    withholdsCommits = withhold;
  }

  Replicator peers() {
    return peers;
  }

  int sendStored(long id, List<Entry> read) {
    Progress peer = peers.find(id);
    int taken = peer == null ? 0 : peers.sendStored(peer, read);
    sendDue |= taken > 0; // the member may have reached the entries in memory
    return taken;
  }

  ReadRounds reads() {
    return reads;
  }

  boolean hasBatches() {
    return peers.hasBatches();
  }

  void sendBatches() {
    peers.sendBatches();
  }

  void unreachable(long id) {
    Progress peer = peers.find(id);
    if (peer != null && peer.state() == RaftStatus.PeerState.REPLICATE) {
      peer.probeFrom(peer.match() + 1);
      sendDue = true;
    }
  }

  void snapshotSent(long id, long index) {
    Progress peer = peers.find(id);
    if (peer != null && peer.state() == RaftStatus.PeerState.SNAPSHOT) {
      peer.snapshotSent(index);
    }
  }

  void snapshotEnded(long id, boolean ok) {
    Progress peer = peers.find(id);
    if (peer != null && peer.state() == RaftStatus.PeerState.SNAPSHOT) {
      peer.snapshotEnded(ok);
    }
  }

  @Override
  public boolean hasUnsent() {
    return (sendDue && peers.hasPeers()) || (committedInTerm && reads.isDue());
  }

  @Override
  public void flush() {
    if (committedInTerm && reads.isDue()) {
      startReadRound();
    }
    if (sendDue) {
      sendDue = false;
      peers.replicate(!withholdsCommits);
    }
  }

  private void startReadRound() {
    reads.start(log.commit());
    if (member.membership.isSelfQuorum()) {
      confirmReads();
    }
  }

  List<RaftStatus.Peer> peerStatus() {
    return peers.status();
  }
}
