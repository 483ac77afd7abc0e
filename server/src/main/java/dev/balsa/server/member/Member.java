package dev.balsa.server.member;

import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftCore;
import dev.balsa.server.platform.env.AgentHandle;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.MembershipApplier;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.TokenProvider;
import dev.balsa.server.state.history.EntryClock;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import dev.balsa.server.storage.store.EtcdSnapshot;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A running member: puts the agents together, starts them, and stops them in the right order.
 *
 * <pre>
 *            proposals, reads                committed entries
 *   edge ----------------------> node agent ------------------> apply agent ---> store, watchers, replies
 *                                  |    ^ durable                   |
 *                                  v    |                           v
 *                                wal agent                    lease and watch requests from the services
 * </pre>
 *
 * <p>The caller owns the store's location: it creates it before the start and closes it after the
 * member.
 */
public final class Member implements AutoCloseable {

  /**
   * Extra election timeouts that a member waits in a cluster with etcd members, so that these stand
   * for election first: etcd draws its timeout from one to two.
   */
  private static final int PATIENCE = 2;

  private static final Log LOG = Log.of(Member.class);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Bootstrap.Start start;
  private final LocalReplica replica;
  private final AgentHandle handle;
  private final PendingRequests pending;
  private final ApplyAgent apply;
  private final PeerLink peers;
  private final SnapshotReceiver snapshotReceiver;

  /** Starts a member without a listener for its own commands. */
  public static Member start(
      MemberConfig config,
      Environment environment,
      StoreLocation home,
      Metrics metrics,
      PeerLink.Network network,
      PeriodicTask.Plan duties)
      throws IOException {
    return start(config, environment, home, metrics, network, duties, (kind, body, outcome) -> {});
  }

  /**
   * Opens the log and the store, and starts the agents.
   *
   * @param duties periodic tasks that the member runs for its cluster
   * @param ownCommands is told of the commands that the member proposes by itself
   * @throws StartException if log and store do not belong together
   * @throws MemberRemovedException if the member was removed from its cluster
   * @throws IOException if the log cannot be read or is damaged
   */
  public static Member start(
      MemberConfig config,
      Environment environment,
      StoreLocation home,
      Metrics metrics,
      PeerLink.Network network,
      PeriodicTask.Plan duties,
      OwnCommandListener ownCommands)
      throws IOException {
    Bootstrap.Start start =
        new Bootstrap(
                new MeteredDisk(environment.disk(), environment.clock(), metrics.disk),
                config.walDirectory(),
                config.wal(),
                config.membership())
            .open(home, config.memberId(), config.firstMembers());
    if (start.facts().removed().contains(start.memberId())) {
      start.wal().close();
      throw new MemberRemovedException();
    }
    return new Member(config, environment, home, metrics, network, duties, ownCommands, start);
  }

  /**
   * Builds the parts in the order in which they need each other: the state that the store holds,
   * the agent that changes it, the connections to the other members, the replica for the services,
   * and the agent of consensus, which tells the connections whom to connect.
   */
  private Member(
      MemberConfig config,
      Environment environment,
      StoreLocation home,
      Metrics metrics,
      PeerLink.Network network,
      PeriodicTask.Plan duties,
      OwnCommandListener ownCommands,
      Bootstrap.Start start) {
    this.start = start;
    Store store = start.store();
    NodeConfig node = config.node();
    String version = config.clusterVersion();
    Consumer<Throwable> onFailure = this::fail;
    MemberAgents.Waker nodeWaker = new MemberAgents.Waker();
    MemberAgents.Waker walWaker = new MemberAgents.Waker();
    MemberAgents.Waker applyWaker = new MemberAgents.Waker();
    NodeInbox inbox = new NodeInbox(node.maxPendingRequests(), nodeWaker::wake);
    pending = new PendingRequests(node.maxPendingRequests(), node.maxPendingBytes());
    ClusterState cluster = ClusterState.load(store);
    EtcdMode etcdMode =
        EtcdMode.of(
            start.etcdRelease(),
            config.membership().maxLearners(),
            node.minLeaseTtlSeconds(),
            cluster::snapshot);
    TokenProvider tokens =
        config.auth().tokens().create(environment.clock(), environment.secrets("tokens"));
    AuthState auth = AuthState.load(store, tokens);
    WatchHub hub = new WatchHub(store::view, config.watch());
    RevisionTimeRecorder times =
        new RevisionTimeRecorder(store, environment.clock(), etcdMode.beganWithEtcd());
    LeaseExpiryTracker leases = new LeaseExpiryTracker(node.requestTimeoutNanos());
    long nowNanos = environment.clock().nanoTime();
    for (Lease lease : store.leases().all()) {
      leases.granted(lease.id(), lease.ttlSeconds(), nowNanos);
    }
    CheckpointFlow checkpoints =
        new CheckpointFlow(
            store,
            home,
            environment,
            inbox,
            node.snapshotCount(),
            LogRetention.MARK_BYTES,
            CheckpointFlow.Replayed.of(start.restored()),
            onFailure);
    snapshotReceiver = new SnapshotReceiver(home, environment, inbox, metrics.disk);
    apply =
        new ApplyAgent(
            new ApplyAgent.Parts(
                store,
                cluster,
                auth,
                new Applier(store, cluster, auth, etcdMode.rules()),
                times,
                hub,
                leases,
                pending,
                new MembershipApplier(cluster, etcdMode.rules()),
                new CompactionFlow(
                    store,
                    home,
                    pending,
                    new CompactionPace(
                        node.upkeep().compactionBatch(), node.upkeep().compactionSleepNanos()),
                    new CompactionMeter(metrics.mvcc, environment.clock()),
                    environment,
                    onFailure),
                checkpoints,
                snapshotReceiver,
                inbox,
                new ApplyMeter(
                    metrics,
                    environment.clock(),
                    node.upkeep().slowApplyNanos(),
                    environment::execute),
                environment.clock(),
                this::revoke,
                onFailure),
            nowNanos);
    LocalHost host =
        new LocalHost(
            start.memberId(),
            start.clusterId(),
            start.history(),
            cluster,
            inbox,
            snapshotReceiver,
            nodeWaker,
            version,
            etcdMode,
            onFailure);
    peers = network.join(host);
    AtomicReference<Node.Status> consensus = new AtomicReference<>(Node.Status.UNKNOWN);
    replica =
        new LocalReplica(
            new LocalReplica.Parts(
                start.memberId(),
                start.clusterId(),
                node,
                config.membership(),
                environment,
                store,
                times.times(),
                cluster,
                new Authority(
                    auth, tokens, config.auth().bcryptCost(), environment.secrets("salts")),
                inbox,
                pending,
                consensus,
                apply,
                hub,
                leases,
                etcdMode,
                peers,
                metrics,
                ownCommands),
            nodeWaker,
            applyWaker);
    SnapshotSender.Copier copier = copier(home, etcdMode);
    host.serve(replica, new SnapshotProvider(replica, copier, environment, peers));
    RaftCore core = core(node, etcdMode, environment);
    List<PeriodicTask> tasks =
        new ArrayList<>(duties.of(replica.api(), peers, version, node, environment.clock()));
    tasks.add(new EtcdLogCutoff(core, etcdMode));
    SnapshotSender delivery = new SnapshotSender(core, copier, environment, peers, inbox);
    WalAgent walAgent = new WalAgent(start.wal(), metrics, environment, nodeWaker::wake, onFailure);
    LogWriter log = new LogWriter(walAgent, walWaker);
    HistoryGuard history =
        new HistoryGuard(
            start.history(),
            core,
            start.restored(),
            peers,
            () -> environment.secrets("history").nextLong());
    Node nodeAgent =
        new Node(
            core,
            node,
            environment,
            inbox,
            pending,
            log,
            apply,
            new LeadershipTransitions(
                start.memberId(), apply, leases, store, node.electionNanos(), metrics),
            peers,
            new MemberAttributesPublisher(
                start.memberId(),
                config.name(),
                config.clientUrls(),
                version,
                cluster,
                replica,
                replica,
                () -> becomeReady(etcdMode.isOn() && !config.membership().observer())),
            new Snapshots(
                core,
                log,
                checkpoints,
                delivery,
                snapshotReceiver,
                new LogRetention(
                    core,
                    delivery,
                    peers,
                    node.snapshotCatchupEntries(),
                    LogRetention.MAX_KEPT_BYTES),
                history),
            history,
            new EntryClock(
                environment.clock(), data -> !etcdMode.isOn() || ApplyRules.finishesMove(data)),
            applyWaker,
            consensus,
            tasks,
            onFailure);
    handle =
        new MemberAgents(
                environment, peers, nodeAgent, nodeWaker, walAgent, walWaker, apply, applyWaker)
            .start();
  }

  /** The reminder waits until now, because the log that was replayed may have finished the move. */
  private void becomeReady(boolean remindsOfMove) {
    if (remindsOfMove && !ready.isDone()) {
      LOG.warn(
          "the move from etcd is unfinished: times of changes are unknown, and observers count as"
              + " learners; when every member runs Balsa, run balsactl finish-move");
    }
    ready.complete(null);
  }

  /** Makes snapshots for members that lag: in a cluster with etcd members, in etcd's format. */
  private SnapshotSender.Copier copier(StoreLocation home, EtcdMode etcdMode) {
    return asRecords -> {
      if (etcdMode.isOn()) {
        BackendSnapshot state = start.store().snapshot();
        if (etcdMode.isOn()) { // in etcd's format, a state would lose the finish of the move
          return EtcdSnapshot.of(state, EtcdRelease.minorOf(etcdMode.release()));
        }
        state.close();
      }
      return asRecords ? home.copyRecords() : home.copy();
    };
  }

  private RaftCore core(NodeConfig node, EtcdMode etcdMode, Environment environment) {
    RaftConfig raft =
        RaftConfig.builder(start.memberId())
            .electionTicks(node.electionTicks())
            .electionSpreadTicks(node.electionSpreadTicks())
            .heartbeatTicks(node.heartbeatTicks())
            .batchedLearners(MemberIds::isObserver)
            .patienceTicks(etcdMode.isOn() ? PATIENCE * node.electionTicks() : 0)
            .build();
    return new RaftCore(raft, environment.random("election"), start.restored());
  }

  /**
   * Completes when this member has published its attributes to the cluster: from then on it may
   * serve clients.
   */
  public CompletableFuture<Void> ready() {
    return ready;
  }

  /**
   * Completes with the cause if the member stops by itself because its disk or its state can no
   * longer be trusted.
   */
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** The connections to the other members. */
  public PeerLink peers() {
    return peers;
  }

  /** Why another member refuses this one; empty if it does not, or if that is not known. */
  public String refusalBy(MemberInfo other) {
    return peers.refusal(other.id());
  }

  /** The other members without a connection to this one. */
  public List<MemberInfo> unreachable() {
    return replica.members().stream()
        .filter(other -> other.id() != start.memberId() && !peers.isConnected(other.id()))
        .toList();
  }

  /** The other members that this one can reach but that cannot reach it. */
  public List<MemberInfo> unableToConnect() {
    return replica.members().stream()
        .filter(other -> other.id() != start.memberId() && peers.isConnected(other.id()))
        .filter(other -> !peers.canReceiveFrom(other.id()))
        .toList();
  }

  /** The member's interfaces for its services. */
  public MemberApi api() {
    return replica.api();
  }

  /** What recovery had to cut off the log's end, for the operator; usually nothing. */
  public List<String> repairs() {
    return start.repairs();
  }

  /** The member's store. */
  public Store store() {
    return start.store();
  }

  /** Whether a snapshot of the leader's store is being received or installed. */
  public boolean isInstalling() {
    return snapshotReceiver.isBusy();
  }

  /** The storage engine's statistics, under the engine's own names. */
  public Map<String, Long> engineFigures() {
    return start.store().engineStatistics();
  }

  /** The number of requests that wait for their outcome. */
  public int pendingRequests() {
    return pending.size();
  }

  /** Watcher statistics for metrics; at most one tick old. */
  public WatchStats watchStats() {
    return apply.watchStats();
  }

  /**
   * Transfers leadership if this member leads and another one can take over. To be called before
   * {@link #close}, so that the cluster is not without a leader for an election timeout.
   *
   * @return completes when another member leads, or when none can
   */
  public CompletableFuture<Void> handOver() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    replica.moveLeader(0, outcome -> done.complete(null));
    return done;
  }

  private void revoke(long leaseId, long leaderTerm) {
    byte[] body = LeaseRevokeRequest.newBuilder().setID(leaseId).build().toByteArray();
    replica.propose(CommandKind.LEASE_REVOKE, body, Caller.SERVER, leaderTerm, outcome -> {});
  }

  private void fail(Throwable cause) {
    replica.stop();
    failure.complete(cause);
    pending.failAll(EtcdError.STOPPED);
  }

  /** Stops the agents; pending requests are answered with "server stopped". */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    replica.stop();
    start.store().stopMerging(); // merging takes time in proportion to the store's size
    handle.close();
    peers.close();
    pending.failAll(EtcdError.STOPPED);
  }
}
