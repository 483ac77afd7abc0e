package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.member.health.HealthBoard;
import dev.balsa.server.member.heap.HeapGuard;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.leases.LocalLeases;
import dev.balsa.server.member.membership.MembershipEntries;
import dev.balsa.server.member.membership.MembershipPolicy;
import dev.balsa.server.member.tasks.TaskRunner;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.command.FormatProto.Release;
import dev.balsa.server.state.history.EntryClock;
import dev.balsa.server.storage.backup.RecoveryBackup;
import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.wal.disk.MarkerFile;
import dev.balsa.watch.WatchStats;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A running member: a {@link RaftNode} with the {@link KvStateMachine}, its connections to the
 * other members, and the interfaces for its services.
 *
 * <p>The caller owns the store's location: it creates it before the start and closes it after the
 * member.
 */
public final class Member implements AutoCloseable {

  private static final Log LOG = Log.of(Member.class);

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile boolean closed;
  private final Bootstrap.Start start;
  private final LocalClusterView cluster;
  private final LocalWrites writes;
  private final MemberApi api;
  private final KvStateMachine machine;
  private final HeapMeter heap;
  private final HeapGuard heapGuard;
  private final QuotaGuard quota;
  private final RaftNode<CommandOutcome, View> node;
  private final PeerLink peers;
  private final SnapshotReceiver snapshotReceiver;
  private final ProfilePublisher profile;
  private final HealthMonitor health;
  private final Autopilot autopilot;
  private final PromotionAnswers promotions;
  private final RemovalClaims claims;
  private final DuplicateGuard duplicates;
  private final DamageMonitor damage;
  private final FoundingFormat founding;
  private final RestoredRevision restoredRevision;
  private volatile TaskRunner tasks;

  /** Starts a member without a listener for its own commands, and without backups. */
  public static Member start(
      MemberConfig config,
      Environment environment,
      StoreLocation location,
      Metrics metrics,
      PeerLink.Network network,
      Function<MemberParts, TaskRunner> periodicTasks)
      throws IOException {
    return start(
        config,
        environment,
        location,
        metrics,
        network,
        periodicTasks,
        (kind, body, outcome) -> {},
        RecoveryBackup.NONE);
  }

  /**
   * Opens the log and the store, and starts the agents.
   *
   * @param periodicTasks builds the list of periodic tasks
   * @param ownCommands is notified of the commands that the member proposes by itself
   * @throws StartException if log and store do not belong together
   * @throws MemberRemovedException if the member was removed from its cluster
   * @throws IOException if the log cannot be read or is damaged
   */
  public static Member start(
      MemberConfig config,
      Environment environment,
      StoreLocation location,
      Metrics metrics,
      PeerLink.Network network,
      Function<MemberParts, TaskRunner> periodicTasks,
      OwnCommandListener ownCommands,
      RecoveryBackup backup)
      throws IOException {
    Bootstrap.Start start =
        new Bootstrap(
                new MeteredDisk(
                    new StoreBoundDisk(environment.disk(), location),
                    environment.clock(),
                    metrics.disk),
                config.walDirectory(),
                config.wal(),
                config.membership(),
                config.auth(),
                environment.clock())
            .open(location, config.memberId(), config.firstMembers(), backup);
    Member member = null;
    try {

      LeaseProposer leaseProposer = new LeaseProposer();
      KvState state = KvState.load(start, location, config, environment, leaseProposer);
      member = new Member(config, environment, metrics, network, ownCommands, backup, start, state);
      leaseProposer.connect(member.writes, member.restoredRevision);
      member.startNode(config, environment, metrics, location, periodicTasks, start.restored());
      return member;
    } catch (Throwable e) {
      HeapProbe.awaitRoomAfter(e);
      CloseSteps.closeAfter(e, member != null ? member : start.wal());
      throw e;
    }
  }

  /**
   * Builds the parts in the order in which they need each other: the node, the connections to the
   * other members, and the interfaces for the services.
   */
  private Member(
      MemberConfig config,
      Environment environment,
      Metrics metrics,
      PeerLink.Network network,
      OwnCommandListener ownCommands,
      RecoveryBackup backup,
      Bootstrap.Start start,
      KvState state) {
    this.start = start.withoutEntries();
    heap =
        new HeapMeter(
            config.heap(),
            state.store(),
            state.leases()::heapBytes,
            state.watchers()::heapBytes,
            () -> state.authority().snapshot().heapBytes(),
            environment.clock());
    heapGuard = new HeapGuard(heap, state.store()::view);
    machine =
        new KvStateMachine(
            state, config, heap, environment, metrics, backup, this::fail, this::snapshotFailed);
    node = buildNode(config.node(), state.etcdMode(), environment, start.restored());
    metrics.disk.walWriteBytes.from(node::walBytesWritten);
    cluster =
        new LocalClusterView(
            start.memberId(),
            start.clusterId(),
            start.history(),
            config,
            state,
            node,
            new HealthBoard());
    quota =
        new QuotaGuard(
            state.store(),
            environment.clock(),
            start.memberId(),
            config.node().quotaBytes(),
            config.heap().embedded());
    writes =
        new LocalWrites(
            node,
            cluster,
            state.store(),
            config.node(),
            quota,
            machine::isFreeingSpace,
            heapGuard,
            ownCommands);
    snapshotReceiver = new SnapshotReceiver(cluster, environment, node.inbound(), metrics.disk);
    claims = new RemovalClaims(cluster);
    duplicates = new DuplicateGuard(cluster, id -> peers().isConnected(id), environment);
    LocalHost host = new LocalHost(cluster, start.history(), snapshotReceiver, claims, duplicates);
    peers = network.join(host);
    profile = new ProfilePublisher(cluster, writes, peers, ready::isDone);
    health = new HealthMonitor(cluster, peers, environment.clock().nanoTime());
    promotions = new PromotionAnswers(peers, config.node().electionTicks());
    autopilot = new Autopilot(cluster, writes, peers, health, profile::isRetiring);
    MarkerFile mark =
        DirectoryEntry.FOUNDING_FORMAT.marker(environment.disk(), config.walDirectory());
    founding = new FoundingFormat(cluster, writes, peers, mark, start.foundingFormat());
    restoredRevision = new RestoredRevision(cluster, writes, environment.clock());
    damage = new DamageMonitor(cluster, peers, environment, metrics.disk);
    LocalHost.Services services = buildServices(config, environment, metrics, state);
    host.serve(services);
    api = services.api();
  }

  private void snapshotFailed() {
    damage.verifyAsSuspect();
  }

  private LocalHost.Services buildServices(
      MemberConfig config, Environment environment, Metrics metrics, KvState state) {
    Store store = state.store();
    MemberConfig.Membership rules = config.membership();
    LocalReads reads = new LocalReads(node, store, state.times().times(), rules.observer());
    LocalLeases.ReadBarrier barrier =
        (passed, failed) -> reads.linearize(ReadReply.of(view -> passed.run(), failed));
    LocalLeases leases =
        new LocalLeases(
            node,
            store,
            state.leases(),
            barrier,
            peers,
            environment,
            metrics,
            config.node().minLeaseTtlSeconds());
    MembershipPolicy policy =
        new MembershipPolicy(
            start.memberId(),
            state.cluster(),
            rules.strict(),
            config.node().tickNanos(),
            peers::connectedTicks);
    MembershipEntries entries =
        new MembershipEntries(
            state.cluster(),
            state.etcdMode(),
            rules.maxLearners(),
            environment.clock(),
            node::nextRequestId);
    LocalMembership membership =
        new LocalMembership(
            cluster,
            environment.clock(),
            writes,
            peers,
            policy,
            entries,
            autopilot,
            promotions,
            metrics);
    MemberApi all =
        new MemberApi(
            cluster,
            writes,
            reads,
            LocalWatches.of(node, state, machine, heap, config.wholeRevisionBytes(), environment),
            leases,
            membership,
            new LocalMaintenance(
                node,
                store,
                environment,
                metrics,
                damage,
                () -> tasks.runOnDemand(environment.clock().nanoTime(), node.status().leader())),
            state.authority(),
            environment);
    return new LocalHost.Services(all, leases, membership, this::release);
  }

  private Release release() {
    return Release.newBuilder()
        .setSupportedFormat(ClusterFormat.LATEST)
        .setName(Build.CURRENT.label())
        .setFoundingFormat(founding.wanted())
        .build();
  }

  private void startNode(
      MemberConfig config,
      Environment environment,
      Metrics metrics,
      StoreLocation location,
      Function<MemberParts, TaskRunner> periodicTasks,
      RestoredState restored) {
    MemberAttributesPublisher publisher =
        new MemberAttributesPublisher(
            config,
            cluster,
            writes,
            () -> becomeReady(cluster.etcdMode().isOn() && !config.membership().observer()));
    MemberParts parts =
        new MemberParts(
            config,
            environment,
            location,
            metrics,
            api,
            peers,
            cluster.state().cluster()::snapshot,
            ready::isDone,
            heap,
            heapGuard,
            quota,
            founding,
            restoredRevision,
            publisher,
            profile,
            health,
            autopilot,
            promotions,
            claims,
            duplicates,
            snapshotReceiver::tick);
    tasks = periodicTasks.apply(parts);
    LongSupplier random = () -> environment.secrets("history").nextLong();
    node.start(
        peers,
        new MemberListener(
            start.memberId(),
            metrics,
            cluster.health(),
            tasks,
            health::onDeposed,
            this::fail,
            damage,
            ready::isDone),
        core ->
            new HistoryGuard(
                start.history(),
                core,
                restored,
                peers,
                damage.snapshots(),
                random,
                config.node().electionTicks()));
  }

  /** The reminder waits until now, because the log that was replayed may have finished the move. */
  private void becomeReady(boolean remindsOfMove) {
    if (remindsOfMove && !ready.isDone()) {
      LOG.warn(
          "the move from etcd is unfinished: times of changes are unknown, and observers count as"
              + " learners; when every member runs Balsa, run balsactl finish-move");
    }
    if (!ready.isDone()) {
      cluster.state().forgetReplayedLogIns();
    }
    heap.started();
    ready.complete(null);
  }

  private RaftNode<CommandOutcome, View> buildNode(
      NodeConfig config, EtcdMode etcdMode, Environment environment, RestoredState restored) {
    RaftConfig raft = config.raft(start.memberId(), etcdMode.isOn());
    EntryClock clock =
        new EntryClock(
            environment.clock(), data -> !etcdMode.isOn() || ApplyRules.finishesMove(data));
    return RaftNode.builder(raft, machine)
        .environment(new MemberEnvironment(environment))
        .codec(new KvEntryCodec(clock))
        .tick(Duration.ofNanos(config.tickNanos()))
        .requestTimeout(Duration.ofNanos(config.requestTimeoutNanos()))
        .checkpoints(config.snapshotCount(), config.snapshotCatchupEntries())
        .maxPending(config.maxPendingRequests(), config.maxPendingBytes())
        .logMemory(config.logMemory())
        .shortFirstElection(config.shortFirstElection())
        .build(start.wal(), restored);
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
    return node.failure();
  }

  /** Whether this member's state says that the member with that ID was removed. */
  public boolean wasRemoved(long memberId) {
    return cluster.wasRemoved(memberId);
  }

  /** The last jump of the revision in this member's log. */
  public RevisionRaise lastRaise() {
    return cluster.state().cluster().lastRaise();
  }

  /** Stops this member, because another one reports that it was removed from the cluster. */
  public void stopAsRemoved() {
    fail(new MemberRemovedException());
  }

  /** Stops this member, because it must not serve. */
  public void stop(IOException reason) {
    fail(reason);
  }

  /** Takes the evidence of a second process with a member's ID. */
  public DuplicateGuard duplicates() {
    return duplicates;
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
    return cluster.members().stream()
        .filter(other -> other.id() != start.memberId() && !peers.isConnected(other.id()))
        .toList();
  }

  /** The other members that this one can reach but that cannot reach it. */
  public List<MemberInfo> unableToConnect() {
    return cluster.members().stream()
        .filter(other -> other.id() != start.memberId() && peers.isConnected(other.id()))
        .filter(other -> !peers.canReceiveFrom(other.id()))
        .toList();
  }

  /** The member's interfaces for its services. */
  public MemberApi api() {
    return api;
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
  public Map<String, Long> engineStatistics() {
    return start.store().engineStatistics();
  }

  /** The number of requests that wait for their outcome. */
  public int pendingRequests() {
    return node.pendingRequests();
  }

  /** What the member takes of its share of the heap. */
  public HeapMeter heap() {
    return heap;
  }

  /** The size of the log entries in the heap. */
  public long logBytes() {
    return node.logBytes();
  }

  /** The size of the events that are kept for watchers. */
  public long eventBytes() {
    return machine.eventBytes();
  }

  /** Watcher statistics for metrics; at most one tick old. */
  public WatchStats watchStats() {
    return machine.watchStats();
  }

  /**
   * Transfers leadership if this member leads and another one can take over. To be called before
   * {@link #close}, so that the cluster is not without a leader for an election timeout.
   *
   * @return completes when another member leads, or when none can
   */
  public CompletableFuture<Void> transferLeadership() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    node.transferLeadershipToStop(health.beginStop(), outcome -> done.complete(null));
    return done;
  }

  /**
   * Prepares a member of a self-managing cluster for {@link #close}: the leader gives its
   * leadership and its vote to others, and removes it if its data are temporary. In that case it
   * may fail with a {@link MemberRemovedException}, and should have no clients any more.
   *
   * @return completes when that is done or cannot be done, after 15 seconds at the latest; at once
   *     in any other cluster
   */
  public CompletableFuture<Void> retire() {
    CompletableFuture<Void> retired = profile.retire();
    var unused = node.failure().thenRun(() -> retired.complete(null));
    return retired;
  }

  private void fail(Throwable cause) {
    node.fail(cause);
  }

  /** Stops the agents; pending requests are answered with "server stopped". */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    CloseSteps.runAll(
        start.store()::stopMerging, // merging takes time in proportion to the store's size
        node::close,
        promotions::close,
        damage::close,
        peers::close);
    closed = true; // last, so that a close that has run out of memory can be repeated
  }
}
