package dev.balsa.server.api.services;

import dev.balsa.api.ResponseHeader;
import dev.balsa.mvcc.Lease;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.ConsensusStatus;
import dev.balsa.server.member.DamageMonitor;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.MembershipApi;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.WatchApi;
import dev.balsa.server.member.WatchSession;
import dev.balsa.server.member.WriteApi;
import dev.balsa.server.member.leases.LeaseApi;
import dev.balsa.server.member.leases.LeaseListReply;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.env.BackgroundExecutor;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.DeleteMonitor;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.AuthConfig;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.CallIdentity;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.auth.TokenProvider;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import dev.balsa.server.state.history.RevisionTimes;
import dev.balsa.watch.StreamReport;
import dev.balsa.watch.WatchConfig;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchRequest;
import dev.balsa.watch.WatchSink;
import dev.balsa.watch.WatchStream;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * A replica without a log: one thread applies commands in order to a store in memory. Tests set its
 * state (no leader, alarms, a full queue) in fields.
 */
public class DirectReplica
    implements ClusterView,
        WriteApi,
        ReadApi,
        WatchApi,
        LeaseApi,
        MembershipApi,
        MaintenanceApi,
        BackgroundExecutor,
        AutoCloseable {

  public static final long MEMBER_ID = 0xabcdef0123456789L;
  public static final long CLUSTER_ID = 0xfedcba9876543210L;
  public static final long TERM = 7;

  private static final long MAX_ENTRY_BYTES = 1_572_864;

  private final Store store = Store.open(new MemoryBackend(), StoreConfig.DEFAULT);
  private final ClusterState cluster = ClusterState.load(store);
  private final TokenProvider tokens =
      AuthConfig.DEFAULT.tokens().create(new TokenClock(), new Random(1));
  private final AuthState auth = AuthState.load(store, tokens);
  private final Authority authority = new Authority(auth, tokens, 4, new Random(2));
  private final Applier applier = new Applier(store, cluster, auth);
  private final RevisionTimeRecorder times =
      new RevisionTimeRecorder(store, SystemEnvironment.SYSTEM_CLOCK);
  private final WatchHub hub;
  private final ExecutorService apply = Executors.newSingleThreadExecutor();
  private final ExecutorService background = Executors.newFixedThreadPool(2);
  private final AtomicLong requestIds = new AtomicLong(1000);
  private final AtomicLong applied = new AtomicLong();

  /** The number of pinned snapshots of the store. */
  public final AtomicInteger openPins = new AtomicInteger();

  public volatile long leaderId = MEMBER_ID;
  public volatile boolean learner;
  public volatile boolean hasRoom = true;
  public volatile boolean full;
  public volatile boolean etcdLog;
  public volatile String clusterVersion = "3.7.0";
  public volatile List<Alarm> extraAlarms = List.of();
  public volatile EtcdError readFailure;
  public volatile EtcdError leaseFailure;
  public volatile EtcdError writeFailure;
  public volatile RuntimeException defragmentFailure;
  public volatile Error pinReadFailure;

  /** How much older tokens are than by the clock. */
  public volatile long tokensAgedNanos;

  /** The IDs of renewed leases, in order. */
  public final List<Long> renewedLeases = new CopyOnWriteArrayList<>();

  public DirectReplica() {
    this(WatchConfig.DEFAULT);
  }

  public DirectReplica(WatchConfig watchConfig) {
    hub = new WatchHub(store::view, watchConfig);
  }

  /** The header of this member's responses. */
  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder()
        .setClusterId(CLUSTER_ID)
        .setMemberId(MEMBER_ID)
        .setRevision(revision)
        .setRaftTerm(TERM)
        .build();
  }

  @Override
  public long memberId() {
    return MEMBER_ID;
  }

  @Override
  public long clusterId() {
    return CLUSTER_ID;
  }

  @Override
  public boolean isEtcdLog() {
    return etcdLog;
  }

  @Override
  public long nextRequestId() {
    return Long.MIN_VALUE | requestIds.incrementAndGet();
  }

  @Override
  public long minLeaseTtlSeconds() {
    return 2;
  }

  @Override
  public ConsensusStatus status() {
    long index = applied.get();
    return new ConsensusStatus(TERM, leaderId, index, index, leaderId == MEMBER_ID, learner);
  }

  @Override
  public View view() {
    return store.view();
  }

  @Override
  public DeleteMonitor deleteMonitor() {
    return applier.deleteMonitor();
  }

  @Override
  public RevisionTimes times() {
    return times.times();
  }

  @Override
  public EtcdError quotaError(CommandKind kind, byte[] body, long costBytes) {
    return hasRoom ? null : EtcdError.NO_SPACE;
  }

  @Override
  public void beforeAlarm(LongPredicate makesRoom) {
    throw new UnsupportedOperationException("this replica raises no alarm");
  }

  @Override
  public void propose(CommandKind kind, byte[] body, Caller caller, CommandReply reply) {
    byte[] data = CommandCodec.encode(nextRequestId(), kind, body, caller);
    EtcdError refused = data.length > MAX_ENTRY_BYTES ? EtcdError.REQUEST_TOO_LARGE : writeFailure;
    if (refused != null) {
      reply.done(new CommandOutcome.Failed(refused));
      return;
    }
    reply.encoded(data);
    onApply(
        () -> {
          store.beginBatch();
          AppliedEntry entry = applier.apply(applied.get() + 1, data);
          if (!entry.events().isEmpty()) {
            times.wrote(entry.eventRevision(), data);
          }
          store.commitBatch(applied.incrementAndGet(), TERM);
          while (entry.outcome() instanceof CommandOutcome.Compacted
              && store.compactStep(1000) > 0) {
            // until the queue is empty
          }
          reply.done(entry.outcome());
          if (!entry.events().isEmpty()) {
            hub.publish(entry.events(), entry.eventRevision());
          }
        });
  }

  /** The interfaces for the services. */
  public MemberApi api() {
    return new MemberApi(this, this, this, this, this, this, this, authority(), this);
  }

  public Authority authority() {
    return authority;
  }

  @Override
  public boolean allKeysMatch(long leaseId, Predicate<byte[]> test, long generation) {
    return store.leases().allKeysMatch(leaseId, test, generation);
  }

  @Override
  public void changeMembers(MemberChange change, CommandReply reply) {
    reply.done(new CommandOutcome.Failed(EtcdError.UNHEALTHY));
  }

  @Override
  public void linearize(ReadReply reply) {
    EtcdError failure = readFailure;
    if (failure == null) {
      reply.ready(store.view());
    } else {
      reply.failed(failure);
    }
  }

  @Override
  public WatchSession openWatch(WatchSink sink, Runnable overloaded) {
    return new Session(sink);
  }

  @Override
  public WatchSession openWatch(CallIdentity identity, WatchSink sink, Consumer<EtcdError> failed) {
    return openWatch(sink, () -> failed.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS));
  }

  @Override
  public void watchReport(Consumer<List<StreamReport>> whenKnown) {
    whenKnown.accept(List.of());
  }

  @Override
  public void keepAlive(long leaseId, LeaseReply reply) {
    renewedLeases.add(leaseId);
    leaseReply(leaseId, false, 0, reply);
  }

  @Override
  public void timeToLive(long leaseId, boolean withKeys, LeaseReply reply) {
    leaseReply(leaseId, withKeys, -1, reply);
  }

  private void leaseReply(long leaseId, boolean withKeys, long ttlIfMissing, LeaseReply reply) {
    onApply(
        () -> {
          Lease lease = store.leases().get(leaseId);
          if (leaseFailure != null) {
            reply.failed(leaseFailure);
          } else if (lease == null) {
            reply.lease(store.revision(), ttlIfMissing, 0, List.of());
          } else {
            List<byte[]> keys = withKeys ? store.leases().keysOf(leaseId) : List.of();
            reply.lease(store.revision(), lease.ttlSeconds(), lease.ttlSeconds(), keys);
          }
        });
  }

  @Override
  public void leases(LeaseListReply reply) {
    onApply(
        () ->
            reply.leases(store.revision(), store.leases().all().stream().map(Lease::id).toList()));
  }

  @Override
  public List<MemberInfo> members() {
    return List.of(
        new MemberInfo(
            MEMBER_ID,
            "default",
            List.of("http://localhost:2380"),
            List.of("http://localhost:2379"),
            learner),
        new MemberInfo(0xb, "learner", List.of("http://localhost:2381"), List.of(), true));
  }

  @Override
  public List<Alarm> alarms() {
    return extraAlarms.isEmpty() ? cluster.snapshot().alarms() : extraAlarms;
  }

  @Override
  public Downgrade downgrade() {
    return cluster.snapshot().downgrade();
  }

  @Override
  public String clusterVersion() {
    return clusterVersion;
  }

  @Override
  public long storeSizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public long storeSizeInUseBytes() {
    return store.sizeInUseBytes();
  }

  @Override
  public DamageMonitor damage() {
    throw new UnsupportedOperationException("there are no files");
  }

  @Override
  public boolean hasLostFiles() {
    return false;
  }

  @Override
  public BackendSnapshot pin() {
    openPins.incrementAndGet();
    return new CountedPin(store.snapshot());
  }

  private final class TokenClock implements Clock {
    @Override
    public long nanoTime() {
      return SystemEnvironment.SYSTEM_CLOCK.nanoTime() + tokensAgedNanos;
    }

    @Override
    public long wallMillis() {
      return SystemEnvironment.SYSTEM_CLOCK.wallMillis();
    }
  }

  /** Decrements the count when it is closed. */
  private final class CountedPin implements BackendSnapshot {
    private final BackendSnapshot pinned;
    private boolean closed;

    CountedPin(BackendSnapshot pinned) {
      this.pinned = pinned;
    }

    @Override
    public byte[] get(Space space, byte[] key) {
      return pinned.get(space, key);
    }

    @Override
    public Cursor cursor(Space space, byte[] from) {
      if (pinReadFailure != null) {
        throw pinReadFailure;
      }
      return pinned.cursor(space, from);
    }

    @Override
    public void close() {
      pinned.close();
      if (!closed) {
        closed = true;
        openPins.decrementAndGet();
      }
    }
  }

  @Override
  public boolean isCompacting() {
    return false;
  }

  @Override
  public void defragment(Consumer<Throwable> onDone) {
    background.execute(() -> onDone.accept(defragmentFailure));
  }

  @Override
  public void moveLeader(long target, Consumer<EtcdError> onDone) {
    onDone.accept(EtcdError.TIMEOUT_LEADER_TRANSFER);
  }

  @Override
  public boolean execute(Runnable task) {
    if (full) {
      return false;
    }
    background.execute(task);
    return true;
  }

  /** Advances the time of the watch hub. */
  public void tick(long nowMillis) {
    onApply(() -> hub.tick(nowMillis));
  }

  @Override
  public void close() {
    background.shutdownNow();
    apply.execute(store::close);
    apply.shutdown();
  }

  /** Runs a task while no command is applied. */
  public void paused(Runnable during) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    apply.execute(over::join);
    try {
      during.run();
    } finally {
      over.complete(null);
    }
  }

  /** Runs a task on the apply thread, then the pending work of the watch hub. */
  private void onApply(Runnable task) {
    try {
      apply.execute(
          () -> {
            task.run();
            while (hub.doWork() > 0) {
              // until no work is left
            }
          });
    } catch (RejectedExecutionException e) {
      // the replica was closed; streams that end afterwards have nothing to clean up
    }
  }

  private final class Session implements WatchSession {
    private WatchStream stream;

    Session(WatchSink sink) {
      onApply(() -> stream = hub.open(sink));
    }

    @Override
    public boolean create(WatchRequest request) {
      if (full) {
        return false;
      }
      onApply(() -> stream.create(request));
      return true;
    }

    @Override
    public boolean cancel(long watchId) {
      onApply(() -> stream.cancel(watchId));
      return true;
    }

    @Override
    public boolean requestProgress() {
      onApply(() -> stream.requestProgress());
      return true;
    }

    @Override
    public void afterRequests(Runnable step) {
      onApply(() -> stream.afterReplies(step));
    }

    @Override
    public void drained() {
      onApply(() -> stream.onReady());
    }

    @Override
    public void close() {
      onApply(() -> stream.close());
    }
  }
}
