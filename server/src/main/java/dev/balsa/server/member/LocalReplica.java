package dev.balsa.server.member;

import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.node.NodeStatus;
import dev.balsa.raft.node.Proposal;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.history.RevisionTimes;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchSink;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The running member's {@link MemberApi}: turns calls of the member's own services into work for
 * the agents, and refuses what exceeds a limit.
 */
final class LocalReplica
    implements ClusterView, WriteApi, ReadApi, WatchApi, LeaseApi, MembershipApi, MaintenanceApi {

  private static final double NANOS_PER_SECOND = 1e9;

  /** The most watchers in a report: about half a millisecond of the apply thread. */
  private static final int MAX_REPORTED_WATCHERS = 10_000;

  /** The collaborators of the replica. */
  record Parts(
      long memberId,
      long clusterId,
      NodeConfig config,
      MemberConfig.Membership membership,
      Environment environment,
      Store store,
      RevisionTimes times,
      ClusterState cluster,
      Authority authority,
      RaftNode<CommandOutcome, View> node,
      WatchHub hub,
      LeaseExpiryTracker leases,
      EtcdMode etcdMode,
      PeerLink peers,
      Metrics metrics,
      OwnCommandListener ownCommands) {}

  private final Parts parts;
  private final MemberApi api;
  private final MembershipRequests membership;
  private final QuotaGuard quota;
  private final RaftNode<CommandOutcome, View> node;

  LocalReplica(Parts parts) {
    this.parts = parts;
    this.node = parts.node();
    this.membership = new MembershipRequests(parts, this::submit);
    this.quota =
        new QuotaGuard(
            parts.store(),
            parts.environment().clock(),
            parts.memberId(),
            parts.config().quotaBytes());
    this.api =
        new MemberApi(
            this, this, this, this, this, this, this, parts.authority(), parts.environment());
  }

  @Override
  public long memberId() {
    return parts.memberId();
  }

  @Override
  public long clusterId() {
    return parts.clusterId();
  }

  @Override
  public EtcdMode etcdMode() {
    return parts.etcdMode();
  }

  @Override
  public long nextRequestId() {
    return node.nextRequestId();
  }

  @Override
  public long minLeaseTtlSeconds() {
    return parts.config().minLeaseTtlSeconds();
  }

  @Override
  public ConsensusStatus status() {
    // Applied is read before committed: committed never falls, so the pair keeps applied <=
    // committed.
    long applied = node.appliedIndex();
    NodeStatus status = node.status();
    return new ConsensusStatus(
        status.term(),
        status.leaderId(),
        Math.max(applied, status.committedIndex()),
        applied,
        status.leader(),
        status.learner(),
        parts.membership().observer());
  }

  @Override
  public View view() {
    return parts.store().view();
  }

  @Override
  public RevisionTimes times() {
    return parts.times();
  }

  @Override
  public boolean admits(long costBytes) {
    return quota.admits(costBytes, this, this);
  }

  @Override
  public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
    propose(kind, body, caller, Proposal.ANY_TERM, reply);
  }

  /** The interfaces for the services. */
  MemberApi api() {
    return api;
  }

  /**
   * Puts a command into the log if this member leads in the given term, without forwarding it.
   *
   * @param leaderTerm {@link Proposal#ANY_TERM} if any leader may do it
   */
  void propose(CommandKind kind, byte[] body, Caller caller, long leaderTerm, CommandReply answer) {
    CommandReply reply =
        caller.equals(Caller.SERVER) ? parts.ownCommands().wrap(kind, body, answer) : answer;
    if (applyLag() > parts.config().maxApplyLag()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      return;
    }
    EtcdError fault = etcdMode().rules().faultOfRequest(kind, body, view());
    if (fault != null) {
      reply.done(new CommandOutcome.Failed(fault));
      return;
    }
    long requestId = node.nextRequestId();
    byte[] data = etcdMode().rules().encode(requestId, kind, body, caller);
    if (data.length > parts.config().maxRequestBytes()) {
      reply.done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_LARGE));
      return;
    }
    reply.encoded(data);
    submit(new Proposal(requestId, EntryType.NORMAL, data, leaderTerm), reply);
  }

  private long applyLag() {
    return node.status().committedIndex() - node.appliedIndex();
  }

  /** Proposes an entry that all members can apply. */
  private void submit(Proposal proposal, CommandReply reply) {
    if (!etcdMode().rules().permits(proposal.type(), proposal.data())) {
      throw new IllegalStateException("other members would not survive such an entry");
    }
    node.propose(proposal, reply);
  }

  @Override
  public void changeMembers(MemberChange change, CommandReply reply) {
    if (node.isStopped()) {
      reply.done(new CommandOutcome.Failed(EtcdError.STOPPED));
    } else {
      membership.change(change, reply);
    }
  }

  @Override
  public EtcdError refusalOf(MemberChange change) {
    return membership.refusalOf(change);
  }

  /** Promotes a learner to voter on this member, without asking another one. */
  void promoteHere(long learnerId, CommandReply reply) {
    if (node.isStopped()) {
      reply.done(new CommandOutcome.Failed(EtcdError.STOPPED));
    } else {
      membership.promoteHere(new MemberChange.Promote(learnerId), reply);
    }
  }

  @Override
  public void linearize(ReadReply reply) {
    if (node.status().learner() && !parts.membership().observer() && !node.isStopped()) {
      reply.failed(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
    } else {
      node.read(reply);
    }
  }

  @Override
  public WatchSession openWatch(WatchSink sink, Runnable overloaded) {
    return new LocalWatchSession(parts.hub(), sink, overloaded, node);
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    long leaderId = leaderToAsk();
    if (leaderId == 0) {
      keepAliveHere(leaseId, reply);
    } else {
      parts.peers().keepAlive(leaderId, leaseId, reply);
    }
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    long leaderId = leaderToAsk();
    if (leaderId == 0) {
      timeToLiveHere(leaseId, withKeys, reply);
    } else {
      parts.peers().timeToLive(leaderId, leaseId, withKeys, reply);
    }
  }

  /** The id of another member that leads; 0 if there is none, or if this member has stopped. */
  private long leaderToAsk() {
    NodeStatus status = node.status();
    return node.isStopped() || status.leader() ? 0 : status.leaderId();
  }

  /** Renews a lease on this member, without asking another one. */
  void keepAliveHere(long leaseId, LeaseReply reply) {
    EtcdError refused = refusalOfLeaseCall();
    if (refused != null) {
      reply.failed(refused);
      return;
    }
    // Read before the renewal: the lease may be revoked right after it.
    long revision = view().revision();
    long seconds = parts.leases().renewNow(leaseId, parts.environment().clock());
    if (seconds > 0) {
      parts.metrics().lease.renewed.inc();
      reply.lease(revision, seconds, seconds, List.of());
      return;
    }
    onApply(
        reply::failed,
        now -> {
          if (parts.store().leases().contains(leaseId)) {
            renew(leaseId, now, reply);
          } else {
            afterAllAcknowledged(reply, later -> renew(leaseId, later, reply));
          }
        });
  }

  private void renew(long leaseId, long nowNanos, LeaseReply reply) {
    if (!parts.leases().isPrimary()) {
      reply.failed(EtcdError.NO_LEADER);
      return;
    }
    parts.metrics().lease.renewed.inc();
    parts.leases().renew(leaseId, view().revision(), nowNanos, reply);
  }

  /**
   * Runs a task after this member has applied every acknowledged write. Needed before a client is
   * told whether a lease exists, and which keys it has: another member may have applied and
   * acknowledged a change of these earlier than this one, which may no longer be the leader.
   */
  private void afterAllAcknowledged(LeaseReply reply, LongConsumer task) {
    linearize(ReadReply.of(view -> onApply(reply::failed, task), reply::failed));
  }

  /** Answers with a lease's remaining time from this member, without asking another one. */
  void timeToLiveHere(long leaseId, boolean withKeys, LeaseReply reply) {
    EtcdError refused = refusalOfLeaseCall();
    if (refused != null) {
      reply.failed(refused);
      return;
    }
    afterAllAcknowledged(reply, now -> tell(leaseId, withKeys, now, reply));
  }

  private void tell(long leaseId, boolean withKeys, long nowNanos, LeaseReply reply) {
    Lease lease = parts.store().leases().get(leaseId);
    if (lease == null) {
      reply.lease(view().revision(), -1, 0, List.of());
      return;
    } else if (!parts.leases().isPrimary()) {
      reply.failed(EtcdError.NO_LEADER); // another member took over during the linearizable read
      return;
    }
    long left = parts.leases().remainingSeconds(leaseId, nowNanos);
    List<byte[]> keys = withKeys ? parts.store().leases().keysOf(leaseId) : List.of();
    reply.lease(view().revision(), left, lease.ttlSeconds(), keys);
  }

  /** Only the leader knows the remaining time of a lease. */
  private EtcdError refusalOfLeaseCall() {
    if (node.isStopped()) {
      return EtcdError.STOPPED;
    }
    return node.status().leader() ? null : EtcdError.NO_LEADER;
  }

  @Override
  public void watchReport(Consumer<List<StreamReport>> whenKnown) {
    onApply(
        refused -> whenKnown.accept(List.of()),
        now -> whenKnown.accept(parts.hub().report(MAX_REPORTED_WATCHERS)));
  }

  @Override
  public int[] expiringLeases() {
    return parts.leases().expiring(parts.environment().clock().nanoTime());
  }

  @Override
  public void leases(LeaseListReply reply) {
    onApply(
        reply::failed,
        now -> {
          long revision = view().revision();
          LeaseListing listing = parts.leases().listing();
          inBackground(reply::failed, () -> reply.leases(revision, listing.inOrder()));
        });
  }

  @Override
  public void keysOfLeases(Consumer<List<byte[]>> keys, Consumer<EtcdError> failed) {
    inBackground(failed, () -> keys.accept(view().attachedKeys()));
  }

  private void inBackground(Consumer<EtcdError> refuse, Runnable task) {
    if (node.isStopped()) {
      refuse.accept(EtcdError.STOPPED);
    } else if (!parts.environment().execute(task)) {
      refuse.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private void onApply(Consumer<EtcdError> refuse, LongConsumer task) {
    LongConsumer unlessStopped =
        now -> {
          if (node.isStopped()) {
            refuse.accept(EtcdError.STOPPED);
          } else {
            task.accept(now);
          }
        };
    if (!node.tryExecute(unlessStopped)) {
      refuse.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  @Override
  public List<MemberInfo> members() {
    return parts.cluster().snapshot().members();
  }

  @Override
  public PeerQueryService queriesTo(long otherId) {
    return parts.peers().queriesTo(otherId);
  }

  @Override
  public String zone() {
    return parts.config().zone();
  }

  @Override
  public List<Alarm> alarms() {
    return parts.cluster().snapshot().alarms();
  }

  @Override
  public Downgrade downgrade() {
    return parts.cluster().snapshot().downgrade();
  }

  @Override
  public String clusterVersion() {
    return parts.cluster().snapshot().version();
  }

  @Override
  public long storeSizeBytes() {
    return parts.store().sizeBytes();
  }

  @Override
  public long storeSizeInUseBytes() {
    return parts.store().sizeInUseBytes();
  }

  @Override
  public BackendSnapshot pin() {
    return parts.store().snapshot();
  }

  @Override
  public void defragment(Consumer<Throwable> whenDone) {
    if (node.isStopped()) {
      whenDone.accept(EtcdError.STOPPED.asException());
    } else if (!parts
        .environment()
        .maintain(BackgroundTask.MERGING, () -> whenDone.accept(defragmented()))) {
      whenDone.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
    }
  }

  /** Runs one defragmentation at a time; returns the cause of a failure, or null. */
  private Throwable defragmented() {
    long began = parts.environment().clock().nanoTime();
    parts.metrics().disk.defragInflight.set(1);
    try {
      parts.store().defragment();
      return null;
    } catch (RuntimeException e) {
      return e;
    } finally {
      long nanos = parts.environment().clock().nanoTime() - began;
      parts.metrics().disk.backendDefragSeconds.observe(nanos / NANOS_PER_SECOND);
      parts.metrics().disk.defragInflight.set(0);
    }
  }

  @Override
  public void moveLeader(long target, Consumer<EtcdError> whenDone) {
    node.transferLeadership(
        target, failure -> whenDone.accept(failure == null ? null : NodeFailures.toError(failure)));
  }
}
