package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Members;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftRole;
import dev.balsa.raft.Ready;
import dev.balsa.raft.RemovalHandover;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs {@link RaftCore} and orders the steps of each turn: passes incoming messages and requests to
 * Raft, and Raft's output to the log agent, the peers and the apply agent.
 *
 * <p>Owns the only reference to the core. Nothing in a turn blocks: writing the log and applying
 * have agents of their own, so neither can delay a heartbeat.
 */
final class NodeAgent<V> implements Agent {

  private static final int MAX_EVENTS_PER_TURN = 1_024;
  private static final long EXPIRY_INTERVAL_TICKS = 8;

  /** All ticks are made up for if they are late by up to this part of an election timeout. */
  private static final int MAX_LATE_PART = 4;

  private final RaftCore core;
  private final NodeSettings settings;
  private final NodeInbox<V> inbox;
  private final PendingRequests<?> pending;
  private final LogWriter log;
  private final ApplyAgent<?, V> apply;
  private final Transport peers;
  private final TransportHooks hooks;
  private final MessageGuard guard;
  private final NodeListener listener;
  private final RemovedMemberExit removedMemberExit;
  private final BooleanSupplier hasFailed;
  private final Consumer<Throwable> onFailure;

  private final ProposalFlow proposals;
  private final ProposalFence fence;
  private final ReadFlow<V> reads;
  private final LostRequestDetector lost;
  private final FirstElection firstElection;
  private final LeaderTransfer transfers;
  private final StatusRequests statusRequests;
  private final StallDetector stalls;
  private final Snapshots snapshots;
  private final AckThrottle acks;
  private final Consumer<List<Message>> sender;

  /**
   * Committed entries that did not fit into the apply agent's queue. They are in the log's memory
   * anyway; their number stays small because new requests are refused, and acknowledgements held
   * back, while applying lags.
   */
  private final ArrayDeque<ApplyAgent.Work> heldBack = new ArrayDeque<>();

  private final SingleVoterReads singleVoterReads;
  private final LeaderSchedule schedule;
  private boolean hasPeers;
  private long nextTickNanos;
  private long ticks;
  private final AtomicReference<NodeStatus> status;

  /** The term in which this member leads; 0 while it does not. */
  private long leadingTerm;

  /** Whether its leadership has ended without a transfer, and no leader is known since. */
  private boolean lostLeadership;

  NodeAgent(NodeContext<?, V> node, LogWriter log, ApplyAgent<?, V> apply, NodePorts ports) {
    this.core = node.core();
    this.settings = node.settings();
    this.inbox = node.inbox();
    this.pending = node.pending();
    this.status = node.status();
    this.hasFailed = node.hasFailed();
    this.onFailure = node.onFailure();
    this.log = log;
    this.apply = apply;
    this.peers = ports.transport();
    this.hooks = TransportHooks.of(peers);
    this.guard = ports.guard();
    this.listener = ports.listener();
    long nowNanos = node.environment().nanoTime();
    int electionTicks = settings.raft().electionTicks();
    long timeoutNanos = settings.requestTimeoutNanos();
    RemovalHandover.enable(core, this::removesSelf);
    singleVoterReads = new SingleVoterReads(core);
    schedule = new LeaderSchedule(core, nowNanos);
    fence = new ProposalFence(core, guard);
    proposals = new ProposalFlow(node, fence, apply::appliedIndex, listener);
    removedMemberExit =
        new RemovedMemberExit(core.memberId(), settings.tickNanos(), listener::onRemoved);
    long firstRound = node.environment().random("reads").nextLong();
    reads = new ReadFlow<>(core, inbox, timeoutNanos, firstRound, apply::release);
    nextTickNanos = nowNanos + settings.tickNanos();
    lost = new LostRequestDetector(pending, electionTicks, apply::whenApplied, proposals::lost);
    firstElection = new FirstElection(core, peers, settings);
    transfers = new LeaderTransfer(core, peers, electionTicks);
    // Half of the time leaves the other half to the change that follows.
    statusRequests = new StatusRequests(core, timeoutNanos / 2 / settings.tickNanos());
    stalls = new StallDetector(core, log, transfers, electionTicks, listener);
    snapshots = new Snapshots(node, log, apply.checkpoints(), ports);
    acks = new AckThrottle(apply::unappliedBytes, settings.logMemory().unappliedBytes());
    sender = messages -> peers.send(acks.filter(guard.stamp(messages)));
    updatePeers(core.members());
  }

  private boolean removesSelf(Entry change) {
    try {
      return settings.codec().removes(change, core.memberId());
    } catch (IOException e) {
      listener.log(Level.WARNING, "cannot decode a membership change", e, "index", change.index());
      return false; // the state machine decides what it means
    }
  }

  private void updatePeers(Members members) {
    hooks.setMembers(members);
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
    if (hasFailed.getAsBoolean()) {
      withdraw();
      return 0;
    }
    int work = takeDurable();
    work += handleNotices();
    work += inbox.drainEvents(this::handleEvent, MAX_EVENTS_PER_TURN);
    boolean ticked = tick(nowNanos);
    if (core.leaderId() != 0) {
      lost.leaderOf(core.term());
    }
    work += proposals.run();
    work += reads.start(nowNanos);
    snapshots.serveFromDisk();
    work += processReady(nowNanos);
    Message ack = acks.release();
    if (ack != null) {
      peers.send(List.of(ack));
    }
    if (singleVoterReads.isDue(apply.appliedIndex())) {
      publishStatus();
    }
    // What a tick leads to was done above, and needs no further turn.
    return log.endTurn(ticked || work > 0) ? work + 1 : work;
  }

  /**
   * Ends what waits, instead of running Raft. A node that can no longer apply or write would
   * otherwise keep its leadership, or win it back.
   */
  private void withdraw() {
    NodeStatus last = status.get();
    if (last.leaderId() != 0) {
      status.set(
          new NodeStatus(last.term(), 0, last.committedIndex(), false, last.learner(), false));
    }
    endQueries();
  }

  private int takeDurable() {
    WalAgent.Batch durable = log.takeDurable(sender);
    if (durable == null) {
      return 0;
    }
    stalls.logProgressed();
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
    apply.wake();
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
    if (core.leaderId() != 0 || core.role() != RaftRole.FOLLOWER || leadingTerm != 0) {
      return;
    }
    Members members = core.members();
    if (!members.isJoint()
        && members.voters().size() == 1
        && members.voters().get(0) == core.memberId()) {
      core.campaign();
    }
  }

  private void handleNotice(NodeInbox.Event notice) {
    switch (notice) {
      case NodeInbox.Event.ConfApplied conf -> confApplied(conf);
      case NodeInbox.Event.StatusRequest asked -> statusRequests.add(asked);
      case NodeInbox.Event.TransferRequest request -> transfers.start(request);
      case NodeInbox.Event.SnapshotArriving _ -> lost.snapshotBegins();
      case NodeInbox.Event.SnapshotInstalled _ -> {
        updatePeers(core.members());
        publishStatus();
      }
      case NodeInbox.Event.ForSnapshots other -> snapshots.handle(other);
    }
  }

  /** Answers the client after both Raft and the store have the change. */
  private void confApplied(NodeInbox.Event.ConfApplied conf) {
    if (!snapshots.covers(conf.index())) {
      follow(conf);
      removedMemberExit.changed(conf.result().change());
      publishStatus(); // on a follower, Raft has nothing to say until the next message
    }
    apply.post(now -> conf.reply().run());
  }

  /**
   * Applies a membership change to Raft. Raft and the state machine must have the same members at
   * every applied index. A member that counted the wrong votes could elect a second leader, or
   * never elect one, so it stops instead.
   */
  private void follow(NodeInbox.Event.ConfApplied conf) {
    singleVoterReads.membersChanged();
    Members members = core.applyConfChange(conf.result().change());
    if (!members.equals(conf.result().members())) {
      throw new IllegalStateException(
          "membership mismatch at index "
              + conf.index()
              + ": Raft has "
              + members
              + ", but the state machine has "
              + conf.result().members());
    }
    updatePeers(members);
  }

  private void handleEvent(NodeInbox.PeerEvent event) {
    switch (event) {
      case NodeInbox.PeerEvent.FromPeer(var message) -> {
        if (!guard.admits(message)) {
          return;
        }
        if (message.type() == MessageType.PROPOSE_REFUSED) {
          proposals.refused(message);
        } else if (message.type() == MessageType.PROPOSE) {
          proposals.onForwarded(message);
        } else if (snapshots.hasRoomFor(message)) {
          fence.received(message);
          core.step(message);
        }
      }
      case NodeInbox.PeerEvent.Undelivered(var message) -> proposals.undelivered(message);
      case NodeInbox.PeerEvent.PeerUnreachable(long memberId) -> {
        core.reportUnreachable(memberId);
        if (!core.isLeader() && memberId == core.leaderId()) {
          lost.connectionBroke();
        }
      }
      case NodeInbox.PeerEvent.PeerGone(long memberId) -> core.reportGone(memberId);
    }
  }

  private boolean tick(long nowNanos) {
    boolean ticked = false;
    if (hasPeers
        && leadingTerm != 0
        && nowNanos - tickNanos() >= settings.raft().heartbeatTicks() * settings.tickNanos()) {
      listener.onHeartbeatsLate();
    }
    if (nowNanos - nextTickNanos > settings.electionNanos() / MAX_LATE_PART) {
      // This member did not run, because the process was paused or the machine is overloaded. All
      // the missed ticks would look like silence of the other members, although their messages may
      // only wait to be received. So only those for a heartbeat are made up for: a leader that runs
      // now and then must not fall silent itself.
      nextTickNanos = nowNanos - (settings.raft().heartbeatTicks() - 1) * settings.tickNanos();
    }
    while (nowNanos - nextTickNanos >= 0) {
      nextTickNanos += settings.tickNanos();
      core.tick();
      hooks.tick();
      core.setPatient(hooks.defersCampaign());
      firstElection.tick();
      transfers.tick();
      statusRequests.tick();
      stalls.tick();
      removedMemberExit.tick();
      snapshots.tick();
      reads.tick(nowNanos);
      proposals.tick();
      lost.tick();
      guard.tick();
      ticked = true;
      listener.onTick(nowNanos, status.get());
      if (++ticks % EXPIRY_INTERVAL_TICKS == 0 && pending.expire(nowNanos) > 0) {
        proposals.expired();
      }
    }
    return ticked;
  }

  private int processReady(long nowNanos) {
    int work = 0;
    schedule.decide(nowNanos);
    while (core.hasReady()) {
      Ready ready = core.ready();
      handle(ready, nowNanos);
      work++;
    }
    while (!heldBack.isEmpty() && apply.offer(heldBack.peek())) {
      heldBack.poll();
      apply.wake();
      work++;
    }
    work += log.writeNext(core);
    return work;
  }

  private void handle(Ready ready, long nowNanos) {
    long term = core.isLeader() ? core.term() : 0;
    if (term != leadingTerm) {
      lostLeadership = term == 0 && !transfers.isPending();
      leadingTerm = term;
      apply.leadershipChanged(term);
      snapshots.elected();
    }
    if (ready.soft() != null) {
      listener.onRoleChange(ready.soft(), core.term());
      if (ready.soft().leaderId() != 0) {
        if (lostLeadership) {
          lostLeadership = false;
          listener.onDeposed();
        }
        reads.leaderIsKnown(nowNanos);
        proposals.leaderIsKnown();
        transfers.leaderIs(ready.soft().leaderId());
      }
    }
    // Published before any message is sent: by the time other members react, this member's own
    // services must not believe that it has no peers or still leads.
    publishStatus();
    if (!ready.committed().isEmpty()) {
      guard.committed(ready.committed());
      toApply(apply.stamped(ready.committed())); // first, because clients wait for it
      lost.committed(ready.committed());
    }
    peers.send(acks.filter(snapshots.deliver(guard.stamp(fence.apply(ready.sendNow())))));
    log.accept(ready, core, sender);
    ready.readStates().forEach(reads::answered);
  }

  private void publishStatus() {
    Members members = core.members();
    boolean leader = core.role() == RaftRole.LEADER;
    NodeStatus next =
        new NodeStatus(
            core.term(),
            core.leaderId(),
            core.commitIndex(),
            leader,
            members.learners().contains(core.memberId()),
            singleVoterReads.check(apply.appliedIndex()));
    if (!next.equals(status.get())) {
      status.set(next);
      listener.onStatusChange(next);
    }
  }

  @Override
  public long deadlineNanos() {
    if (hasFailed.getAsBoolean()) {
      return Long.MAX_VALUE;
    }
    return Math.min(tickNanos(), Math.min(schedule.deadlineNanos(), reads.deadlineNanos()));
  }

  /**
   * When ticks are due. While no request is in progress, those before the next heartbeat are made
   * up for with it, so that an idle member wakes up less often.
   */
  private long tickNanos() {
    boolean isIdle = pending.size() == 0 && hooks.isSettled();
    int late = isIdle ? Math.min(core.idleTicks(), settings.raft().heartbeatTicks() - 1) : 0;
    return nextTickNanos + late * settings.tickNanos();
  }

  @Override
  public void onFailure(Throwable cause) {
    onFailure.accept(cause);
  }

  @Override
  public void onClose() {
    CloseSteps.runAll(this::endQueries, () -> pending.failAll(Failure.STOPPED));
  }

  /** Ends all requests other than proposals. */
  private void endQueries() {
    CloseSteps.runAll(
        reads::close,
        () -> CloseSteps.drain(inbox::pollNotice, this::refuse),
        transfers::close,
        statusRequests::close);
  }

  private void refuse(NodeInbox.Event notice) {
    switch (notice) {
      case NodeInbox.Event.StatusRequest asked -> asked.reply().accept(core.status());
      case NodeInbox.Event.TransferRequest request -> request.whenDone().accept(Failure.STOPPED);
      case NodeInbox.Event.ConfApplied _,
          NodeInbox.Event.SnapshotArriving _,
          NodeInbox.Event.SnapshotInstalled _,
          NodeInbox.Event.ForSnapshots _ -> {}
    }
  }
}
