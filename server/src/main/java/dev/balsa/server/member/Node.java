package dev.balsa.server.member;

import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftRole;
import dev.balsa.raft.Ready;
import dev.balsa.server.platform.env.Agent;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.history.EntryClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs {@link RaftCore} and orders the steps of each turn: passes incoming messages and requests to
 * Raft, and Raft's output to the log agent, the peers and the apply agent.
 *
 * <p>Owns the only reference to the core. Nothing in a turn blocks: writing the log and applying
 * have agents of their own, so neither can delay a heartbeat.
 */
final class Node implements Agent {

  private static final int MAX_EVENTS_PER_TURN = 1_024;
  private static final long EXPIRY_INTERVAL_TICKS = 8;

  /** All ticks are made up for if they are late by up to this part of an election timeout. */
  private static final int MAX_LATE_PART = 4;

  private final RaftCore core;
  private final NodeConfig config;
  private final NodeInbox inbox;
  private final PendingRequests pending;
  private final LogWriter log;
  private final ApplyAgent apply;
  private final LeadershipTransitions leadership;
  private final PeerLink peers;
  private final MemberAttributesPublisher publisher;
  private final RemovedMemberExit removedMemberExit;
  private final Consumer<Throwable> onFailure;

  private final ProposalFlow proposals;
  private final ProposalFence fence;
  private final ReadFlow reads;
  private final LostRequestDetector lost;
  private final FirstElection firstElection;
  private final LeaderTransfer transfers;
  private final StatusRequests statusRequests;
  private final StallDetector stalls;
  private final Snapshots snapshots;
  private final HistoryGuard history;
  private final Consumer<List<Message>> sender;

  /**
   * Committed entries that did not fit into the apply agent's queue. They are in the log's memory
   * anyway; their number stays small because new requests are refused while applying lags.
   */
  private final ArrayDeque<ApplyAgent.Work> heldBack = new ArrayDeque<>();

  private final SingleVoterReads singleVoterReads;
  private final LeaderSchedule schedule;
  private boolean hasPeers;
  private long nextTickNanos;
  private long ticks;
  private final MemberAgents.Waker applyHandle;
  private final List<PeriodicTask> periodicTasks;
  private final AtomicReference<Status> status;

  /**
   * @param status where the state of consensus is published after each turn that changed it
   * @param periodicTasks the member's tasks, in the order in which they are called
   */
  Node(
      RaftCore core,
      NodeConfig config,
      Environment environment,
      NodeInbox inbox,
      PendingRequests pending,
      LogWriter log,
      ApplyAgent apply,
      LeadershipTransitions leadership,
      PeerLink peers,
      MemberAttributesPublisher publisher,
      Snapshots snapshots,
      HistoryGuard history,
      EntryClock clock,
      MemberAgents.Waker applyHandle,
      AtomicReference<Status> status,
      List<PeriodicTask> periodicTasks,
      Consumer<Throwable> onFailure) {
    this.applyHandle = applyHandle;
    this.status = status;
    this.periodicTasks = List.copyOf(periodicTasks);
    this.core = core;
    this.singleVoterReads = new SingleVoterReads(core);
    this.schedule = new LeaderSchedule(core, environment.clock().nanoTime());
    this.config = config;
    this.inbox = inbox;
    this.pending = pending;
    this.log = log;
    this.apply = apply;
    this.leadership = leadership;
    this.peers = peers;
    this.publisher = publisher;
    this.fence = new ProposalFence(core);
    this.proposals = new ProposalFlow(core, inbox, pending, clock, fence, apply::appliedIndex);
    this.removedMemberExit =
        new RemovedMemberExit(
            core.memberId(),
            config.tickNanos(),
            () -> onFailure.accept(new MemberRemovedException()));
    this.reads =
        new ReadFlow(
            core,
            inbox,
            config.requestTimeoutNanos(),
            environment.random("reads").nextLong(),
            this::confirmed);
    this.nextTickNanos = environment.clock().nanoTime() + config.tickNanos();
    this.lost =
        new LostRequestDetector(
            pending, config.electionTicks(), this::whenApplied, proposals::lost);
    this.firstElection = new FirstElection(core, peers, config);
    this.transfers = new LeaderTransfer(core, peers, config.electionTicks());
    // Half of the time leaves the other half to the change that follows.
    this.statusRequests =
        new StatusRequests(core, config.requestTimeoutNanos() / 2 / config.tickNanos());
    this.stalls = new StallDetector(core, log, transfers, config.electionTicks());
    this.snapshots = snapshots;
    this.history = history;
    this.sender = messages -> peers.send(history.stamp(messages));
    this.onFailure = onFailure;
    tellPeers(core.members());
  }

  private void tellPeers(Members members) {
    peers.setMembers(members);
    hasPeers =
        members.voters().size() + members.learners().size() + members.votersOutgoing().size() > 1;
  }

  /** Whether there are other members. Node agent. */
  boolean hasPeers() {
    return hasPeers;
  }

  @Override
  public String name() {
    return "balsa-node";
  }

  @Override
  public int doWork(long nowNanos) {
    int work = takeDurable();
    work += handleNotices();
    work += inbox.drainEvents(this::handleEvent, MAX_EVENTS_PER_TURN);
    boolean ticked = tick(nowNanos);
    if (core.leaderId() != 0) {
      lost.leaderOf(core.term());
    }
    work += proposals.run();
    work += reads.start(nowNanos);
    work += handOver(nowNanos);
    if (singleVoterReads.isDue(apply.appliedIndex())) {
      publishStatus();
    }
    // What a tick leads to was done above, and needs no further turn.
    return log.endTurn(ticked || work > 0) ? work + 1 : work;
  }

  private int takeDurable() {
    WalAgent.Batch durable = log.takeDurable(sender);
    if (durable == null) {
      return 0;
    }
    stalls.logProgressed();
    proposals.written(log.writeNanos());
    if (durable.fromRaft() != null) {
      core.persisted(durable.fromRaft().persistTerm(), durable.fromRaft().persistIndex());
    }
    if (durable.replacement() != null) {
      toApply(
          snapshots.replaced(
              durable.replacement())); // queued after the entries that are already there
      lost.installsSnapshotAt(durable.replacement().index());
    }
    if (durable.mark() != null) {
      snapshots.marked(durable.mark());
    }
    return 1;
  }

  private void toApply(ApplyAgent.Work next) {
    if (!heldBack.isEmpty() || !apply.offer(next)) {
      heldBack.add(next);
    }
    applyHandle.wake();
  }

  /**
   * The applied index is read before the notices, because the notice of a membership change is sent
   * before its index counts as applied.
   */
  private int handleNotices() {
    long applied = apply.appliedIndex();
    int work = 0;
    for (NodeInbox.Event notice = inbox.pollNotice(); notice != null; notice = inbox.pollNotice()) {
      handleNotice(notice);
      work++;
    }
    if (applied > core.appliedIndex()) {
      core.applied(applied);
      snapshots.applied();
      work++; // one more turn instead of sleeping: under load, the next requests are already there
    }
    campaignAlone();
    return work;
  }

  /**
   * Campaigns at once if this member is the only voter: there is no reason to wait for an election
   * timeout. Checked every turn, because Raft refuses to campaign while a membership change waits
   * to be applied.
   */
  private void campaignAlone() {
    if (core.leaderId() == 0
        && core.role() == RaftRole.FOLLOWER
        && leadership.mayCampaignAlone(core.members())) {
      core.campaign();
    }
  }

  private void handleNotice(NodeInbox.Event notice) {
    if (notice instanceof NodeInbox.Event.ConfApplied conf) {
      confApplied(conf);
    } else if (notice instanceof NodeInbox.Event.StatusAsked asked) {
      statusRequests.add(asked);
    } else if (notice instanceof NodeInbox.Event.HandOver handOver) {
      transfers.start(handOver.target(), handOver.whenDone());
    } else if (notice instanceof NodeInbox.Event.SnapshotArriving) {
      lost.snapshotBegins();
    } else if (notice instanceof NodeInbox.Event.SnapshotInstalled) {
      tellPeers(core.members());
    } else {
      snapshots.handle(notice);
    }
  }

  /** Answers the client after both Raft and the store have the change. */
  private void confApplied(NodeInbox.Event.ConfApplied conf) {
    if (!snapshots.covers(conf.index())) {
      follow(conf);
      removedMemberExit.changed(conf.result().change());
    }
    AppliedEntry applied = conf.result().applied();
    if (applied.requestId() != 0) {
      apply.tell(now -> pending.complete(applied.requestId(), applied.outcome()));
      applyHandle.wake();
    }
  }

  /**
   * Applies a membership change to Raft. Raft and the member list have the same members at every
   * applied index: the invariant of {@link dev.balsa.server.state.apply.ClusterState}. A member
   * that counted the wrong votes could elect a second leader, or never elect one, so it stops
   * instead.
   */
  private void follow(NodeInbox.Event.ConfApplied conf) {
    singleVoterReads.membersChanged();
    Members members = core.applyConfChange(conf.result().change());
    if (!members.equals(conf.result().members())) {
      throw new IllegalStateException(
          "behind index "
              + conf.index()
              + " the members of consensus are "
              + members
              + ", but the member list says "
              + conf.result().members());
    }
    tellPeers(members);
  }

  private void handleEvent(NodeInbox.Event event) {
    if (event instanceof NodeInbox.Event.FromPeer fromPeer) {
      if (!history.admits(fromPeer.message())) {
        return;
      }
      if (fromPeer.message().type() == MessageType.PROPOSE_REFUSED) {
        proposals.refused(fromPeer.message());
      } else if (fromPeer.message().type() == MessageType.PROPOSE) {
        proposals.passedOn(fromPeer.message());
      } else {
        fence.received(fromPeer.message());
        core.step(fromPeer.message());
      }
    } else if (event instanceof NodeInbox.Event.Undelivered undelivered) {
      proposals.undelivered(undelivered.message());
    } else if (event instanceof NodeInbox.Event.PeerUnreachable peer) {
      core.reportUnreachable(peer.memberId());
      if (!core.isLeader() && peer.memberId() == core.leaderId()) {
        lost.connectionBroke();
      }
    } else if (event instanceof NodeInbox.Event.PeerGone peer) {
      core.reportGone(peer.memberId());
    } else {
      throw new IllegalStateException("not an event of the network: " + event);
    }
  }

  private boolean tick(long nowNanos) {
    boolean ticked = false;
    if (hasPeers && nowNanos - tickNanos() >= config.heartbeatTicks() * config.tickNanos()) {
      leadership.heartbeatsLate();
    }
    if (nowNanos - nextTickNanos > config.electionNanos() / MAX_LATE_PART) {
      // This member did not run, because the process was paused or the machine is overloaded. All
      // the missed ticks would look like silence of the other members, although their messages may
      // only wait to be received. So only those for a heartbeat are made up for: a leader that runs
      // now and then must not fall silent itself.
      nextTickNanos = nowNanos - (config.heartbeatTicks() - 1) * config.tickNanos();
    }
    while (nowNanos - nextTickNanos >= 0) {
      nextTickNanos += config.tickNanos();
      core.tick();
      peers.tick();
      core.setPatient(peers.reachesEtcd());
      firstElection.tick();
      transfers.tick();
      statusRequests.tick();
      stalls.tick();
      removedMemberExit.tick();
      snapshots.tick();
      reads.tick(nowNanos);
      proposals.tick();
      lost.tick();
      history.tick();
      ticked = true;
      Status now = status.get();
      publisher.tick(now);
      for (PeriodicTask task : periodicTasks) {
        task.tick(nowNanos, now.leader());
      }
      if (++ticks % EXPIRY_INTERVAL_TICKS == 0 && pending.expire(nowNanos) > 0) {
        proposals.expired();
      }
    }
    return ticked;
  }

  private int handOver(long nowNanos) {
    int work = 0;
    schedule.decide(nowNanos);
    while (core.hasReady()) {
      Ready ready = core.ready();
      handle(ready, nowNanos);
      work++;
    }
    while (!heldBack.isEmpty() && apply.offer(heldBack.peek())) {
      heldBack.poll();
      applyHandle.wake();
      work++;
    }
    work += log.writeNext(core);
    return work;
  }

  private void handle(Ready ready, long nowNanos) {
    leadership.setLeadingTerm(core.isLeader() ? core.term() : 0);
    if (ready.soft() != null) {
      leadership.changed(ready.soft(), core.term());
      if (ready.soft().leaderId() != 0) {
        reads.leaderIsKnown(nowNanos);
        proposals.leaderIsKnown();
        transfers.leaderIs(ready.soft().leaderId());
      }
    }
    // Published before any message is sent: by the time other members react, this member's own
    // services must not believe that it has no peers or still leads.
    publishStatus();
    if (!ready.committed().isEmpty()) {
      history.committed(ready.committed());
      toApply(apply.stamped(ready.committed())); // first, because clients wait for it
      lost.committed(ready.committed());
    }
    peers.send(snapshots.deliver(history.stamp(fence.apply(ready.sendNow()))));
    log.accept(ready, core, sender);
    ready.readStates().forEach(reads::answered);
  }

  private void confirmed(WaitingReads.Round round) {
    WaitingReads.Round rest = apply.releaseIfApplied(round);
    if (!rest.reads().isEmpty()) {
      whenApplied(rest);
    }
  }

  private void whenApplied(WaitingReads.Round wait) {
    apply.tell(now -> apply.await(wait));
    applyHandle.wake();
  }

  private void publishStatus() {
    Members members = core.members();
    boolean leader = core.role() == RaftRole.LEADER;
    Status next =
        new Status(
            core.term(),
            core.leaderId(),
            core.commitIndex(),
            leader,
            members.learners().contains(core.memberId()),
            singleVoterReads.look(apply.appliedIndex()));
    if (!next.equals(status.get())) {
      status.set(next);
      publisher.step(next);
    }
  }

  @Override
  public long deadlineNanos() {
    return Math.min(tickNanos(), Math.min(schedule.deadlineNanos(), reads.deadlineNanos()));
  }

  /**
   * When ticks are due. While no request is in progress, those before the next heartbeat are made
   * up for with it, so that an idle member wakes up less often.
   */
  private long tickNanos() {
    boolean isIdle = pending.size() == 0 && peers.isSettled();
    int late = isIdle ? Math.min(core.idleTicks(), config.heartbeatTicks() - 1) : 0;
    return nextTickNanos + late * config.tickNanos();
  }

  @Override
  public void onFailure(Throwable cause) {
    onFailure.accept(cause);
  }

  @Override
  public void onClose() {
    reads.close();
    transfers.close();
    statusRequests.close();
    pending.failAll(EtcdError.STOPPED);
  }

  /**
   * The state of consensus, published by the node agent after each turn that changed it. Any
   * thread.
   *
   * @param readsAlone whether a read here is linearizable without asking another member, see {@link
   *     SingleVoterReads}
   */
  record Status(
      long term,
      long leaderId,
      long committedIndex,
      boolean leader,
      boolean learner,
      boolean readsAlone) {

    static final Status UNKNOWN = new Status(0, 0, 0, false, false, false);
  }
}
