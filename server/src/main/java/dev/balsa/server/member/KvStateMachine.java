package dev.balsa.server.member;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.node.ApplyHooks;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.raft.node.Reconfiguration;
import dev.balsa.raft.node.Snapshot;
import dev.balsa.raft.node.SnapshotHooks;
import dev.balsa.raft.node.StateMachine;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.heap.HeapMeter;
import dev.balsa.server.member.leases.LeaseTimekeeper;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.DeleteMonitor;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MembershipApplier;
import dev.balsa.server.state.apply.RevisionRaise;
import dev.balsa.server.state.auth.AuthSnapshot;
import dev.balsa.server.storage.backup.RecoveryBackup;
import dev.balsa.server.storage.store.EtcdSnapshot;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchStats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The key-value store as the state machine of a Raft node: applies commands and membership changes,
 * notifies watchers, expires leases and removes compacted revisions.
 */
final class KvStateMachine
    implements StateMachine<CommandOutcome, View>, ApplyHooks, SnapshotHooks {

  private static final Log LOG = Log.of(KvStateMachine.class);

  /** How much log is preferred to a snapshot during a tie. Refused writes fill it, too. */
  private static final long TIE_LOG_BYTES = 1L << 30;

  private static final long MAX_TICK_NANOS = 100_000_000L;

  /** A progress notification waits for the next tick, so that a short interval needs more ticks. */
  private static final int TICKS_PER_PROGRESS_INTERVAL = 10;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  /**
   * The most that the changes of one batch of the store may add to the size of their entries,
   * counting a deleted key by its length and {@link #DELETION_BYTES}. A few bytes in the log can
   * delete any number of keys or write a large value again, and a member that catches up gets many
   * such entries at once.
   */
  private static final long MAX_ADDED_BYTES = 256 << 10;

  private static final int DELETION_BYTES = 64;

  /**
   * The most of the key index that one batch of the store may copy. Readers keep the originals
   * until it is published, and a long key can cause a copy of thirty times its length.
   */
  private static final long MAX_COPIED_BYTES = 512 << 10;

  private final KvState state;
  private final Store store;
  private final WatchHub watchers;
  private final LeaseTimekeeper leases;
  private final Applier applier;
  private final MembershipApplier membership;
  private final CompactionFlow compactions;
  private final ApplyMeter meter;
  private final HeapMeter heap;
  private final Environment environment;
  private final RecoveryBackup backup;
  private final Clock clock;
  private final Consumer<Throwable> onFailure;
  private final Runnable onSnapshotFailure;

  /** The commands of the open batch. */
  private final List<AppliedEntry> commands = new ArrayList<>();

  private final long tickNanos;
  private long nextTickNanos;
  private volatile WatchStats watchStats;
  private volatile long eventBytes;

  /** As of the last checkpoint, because asking the storage engine may block. */
  private volatile long snapshotBytes;

  /**
   * @param onFailure receives errors of background work, which must stop the member
   * @param onSnapshotFailure run if the store cannot be copied, which may be a sign of damage
   */
  KvStateMachine(
      KvState state,
      MemberConfig config,
      HeapMeter heap,
      Environment environment,
      Metrics metrics,
      RecoveryBackup backup,
      Consumer<Throwable> onFailure,
      Runnable onSnapshotFailure) {
    this.state = state;
    this.heap = heap;
    this.backup = backup;
    this.onSnapshotFailure = onSnapshotFailure;
    this.environment = environment;
    this.onFailure = onFailure;
    store = state.store();
    watchers = state.watchers();
    leases = state.leases();
    clock = environment.clock();
    applier = new Applier(store, state.cluster(), state.auth(), state.etcdMode().rules(), heap);
    membership = new MembershipApplier(state.cluster(), state.etcdMode().rules());
    MaintenanceConfig maintenance = config.node().maintenance();
    compactions =
        new CompactionFlow(
            store,
            state.location(),
            config.node().quotaBytes(),
            new CompactionPace(maintenance.compactionBatch(), maintenance.compactionSleepNanos()),
            new CompactionMeter(metrics.mvcc, clock),
            environment,
            onFailure);
    meter = new ApplyMeter(metrics, clock, maintenance.slowApplyNanos(), environment::execute);
    long progressNanos = TimeUnit.MILLISECONDS.toNanos(config.watch().progressIntervalMillis());
    tickNanos = Math.min(MAX_TICK_NANOS, progressNanos / TICKS_PER_PROGRESS_INTERVAL);
    nextTickNanos = clock.nanoTime();
    watchStats = watchers.stats();
  }

  @Override
  public void apply(List<Entry> batch, Results<CommandOutcome> results) throws IOException {
    boolean hasPeers = state.cluster().snapshot().members().size() > 1;
    heap.requireRoom(clock.nanoTime(), hasPeers);
    for (int from = 0; from < batch.size(); ) {
      from += applySome(batch.subList(from, batch.size()), results);
      heap.requireRoom(clock.nanoTime(), hasPeers);
    }
  }

  /**
   * Applies entries as one batch of the store, and returns how many. A change of users or roles
   * ends the batch: each grant writes its whole role again, and watchers may have to end before the
   * next event. So does a jump of the revision; that of a recovery also begins one, after its
   * backup.
   */
  private int applySome(List<Entry> batch, Results<CommandOutcome> results) throws IOException {
    if (isRecovery(batch.getFirst())
        && store.revision() > Math.max(1, store.scheduledCompactRevision())) {
      store.writeBatch();
      backup.save(store);
    }
    store.beginBatch();
    int count = 0;
    long addedBytes = 0;
    long copyLimit = store.copiedIndexBytes() + MAX_COPIED_BYTES;
    AuthSnapshot users = state.auth().snapshot();
    RevisionRaise raise = state.cluster().lastRaise();
    long compacted = store.scheduledCompactRevision();
    while (count < batch.size()
        && (count == 0 || !isRecovery(batch.get(count)))
        && state.cluster().lastRaise().equals(raise)
        && state.auth().snapshot() == users
        && addedBytes < MAX_ADDED_BYTES
        && store.copiedIndexBytes() < copyLimit) {
      Entry entry = batch.get(count++);
      if (entry.type() != EntryType.NORMAL) {
        MembershipApplier.Result result = membership.apply(entry);
        results.reconfigure(new Reconfiguration(result.change(), result.members()));
        results.add(entry, result.applied().requestId(), result.applied().outcome(), 0);
      } else if (entry.sizeBytes() > 0) {
        applyCommand(entry, results);
        addedBytes += addedBytes(entry, commands.get(commands.size() - 1));
      }
    }
    Entry last = batch.get(count - 1);
    applier.endBatch();
    store.publishBatch(last.index(), last.term());
    publishEvents();
    if (!state.cluster().lastRaise().equals(raise)
        && store.scheduledCompactRevision() != compacted) {
      watchers.restored();
      LOG.info("raised the revision, and compacted the history", "revision", store.revision());
    }
    long nowNanos = clock.nanoTime();
    for (int i = 0; i < commands.size(); i++) {
      AppliedEntry applied = commands.get(i);
      meter.applied(applied);
      leases.published(applied, nowNanos);
    }
    commands.clear();
    leases.promoteIfElected(nowNanos);
    return count;
  }

  private static boolean isRecovery(Entry entry) throws IOException {
    return entry.type() == EntryType.NORMAL && RevisionRaise.isRecovery(entry.data());
  }

  private static long addedBytes(Entry entry, AppliedEntry applied) {
    long deleted = 0;
    long written = 0;
    for (Event event : applied.events()) {
      deleted += event.type() == Event.Type.DELETE ? DELETION_BYTES + event.kv().keyLength() : 0;
      written += event.kv().valueLength();
    }
    return deleted + Math.max(0, written - entry.sizeBytes());
  }

  private void applyCommand(Entry entry, Results<CommandOutcome> results) throws IOException {
    state.times().entry(entry.term(), entry.data());
    long began = clock.nanoTime();
    AppliedEntry applied = applier.apply(entry.index(), entry.data());
    long took = clock.nanoTime() - began;
    meter.took(entry, applied, took);
    if (!applied.events().isEmpty()) {
      boolean named = state.auth().snapshot().isEnabled();
      state.times().wrote(applied.eventRevision(), named ? entry.data() : null);
    } else if (applied.kind() == CommandKind.FINISH_MOVE
        && applied.outcome() instanceof CommandOutcome.Done done) {
      state.times().moveFinished(done.revision());
    }
    leases.applied(entry, applied, began);
    commands.add(applied);
    if (!compactions.holdsBack(applied, results)) {
      results.add(entry, applied.requestId(), applied.outcome(), took);
    }
  }

  /**
   * Sends events before the answers to their writes: both wake other threads, and the thread woken
   * first gets a core first.
   */
  private void publishEvents() {
    for (AppliedEntry applied : commands) {
      if (!applied.events().isEmpty()) {
        watchers.publish(applied.events(), applied.eventRevision());
      }
    }
    state.watchAuthorizer().recheck();
    watchers.flush();
  }

  /**
   * The engine gets the batch after the answers: it is durable in the log, readers see it, and a
   * tenth of a millisecond is much for a put on an idle server.
   */
  @Override
  public void afterBatch() {
    long startNanos = clock.nanoTime();
    store.writeBatch();
    meter.committed(clock.nanoTime() - startNanos);
  }

  /** Confirms new watches, and proposes renewals, before the next batch is written. */
  @Override
  public void afterTasks() {
    if (leases.hasWaitingRenewals()) {
      leases.doWork(clock.nanoTime());
    }
    watchers.flush();
  }

  @Override
  public View view() {
    return store.view();
  }

  @Override
  public void checkpoint() {
    store.flush();
    snapshotBytes = state.location().hasRoomForLog() ? store.sizeBytes() : 0;
    // The next flush must not wait for this. If too many saves are queued, one of those does it.
    var unused = environment.maintain(BackgroundTask.SAVING, this::saveForNextStart);
  }

  private void saveForNextStart() {
    try {
      state.location().flushed();
    } catch (RuntimeException e) {
      onFailure.accept(e); // a store that cannot write must not continue
    }
  }

  @Override
  public Snapshot snapshot() throws IOException {
    return snapshot(false);
  }

  /** Records instead of files: a member that encrypts its store accepts only these. */
  @Override
  public Snapshot fallbackSnapshot() throws IOException {
    return snapshot(true);
  }

  /** In a cluster with etcd members, snapshots have etcd's format. */
  private StoreLocation.Outgoing snapshot(boolean asRecords) throws IOException {
    EtcdMode etcdMode = state.etcdMode();
    try {
      if (etcdMode.isOn()) {
        BackendSnapshot contents = store.snapshot();
        if (etcdMode.isOn()) { // in etcd's format, a state would lose the finish of the move
          return EtcdSnapshot.of(contents, EtcdRelease.minorOf(etcdMode.release()));
        }
        contents.close();
      }
      return asRecords ? state.location().copyRecords() : state.location().copy();
    } catch (MvccException e) {
      onSnapshotFailure.run();
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Once a move from etcd is finished, new members know nothing of it, and would apply etcd's
   * entries by Balsa's rules. And etcd cannot apply a jump of the revision.
   */
  @Override
  public long lastWithheldIndex() {
    boolean moved = state.etcdMode().beganWithEtcd() && !state.etcdMode().isOn();
    return Math.max(moved ? 1 : 0, state.cluster().lastRaise().index());
  }

  /** During a tie, a member that catches up from the log keeps its data, and may end the tie. */
  @Override
  public long snapshotBytes() {
    boolean tied = state.cluster().snapshot().alarms().contains(DamagePolicy.TIE);
    return tied && state.location().hasRoomForLog()
        ? Math.max(snapshotBytes, TIE_LOG_BYTES)
        : snapshotBytes;
  }

  @Override
  public void install(Snapshot snapshot) {
    state.provenance().install(() -> ((SnapshotReceiver.Received) snapshot).installIn(store));
    state.reload(clock.nanoTime());
    compactions.installed();
    LOG.info(
        "installed snapshot from leader",
        "index",
        snapshot.mark().index(),
        "revision",
        view().revision());
  }

  /** Only the leader expires leases. */
  @Override
  public void onLeadershipChange(long term, long nowNanos) {
    leases.onLeadershipChange(term, nowNanos);
    leases.promoteIfElected(clock.nanoTime());
  }

  @Override
  public int doWork(long nowNanos, boolean idle) {
    int work = leases.doWork(nowNanos) + expireLeases(nowNanos);
    if (nowNanos - nextTickNanos >= 0) {
      nextTickNanos = nowNanos + tickNanos;
      watchers.tick(nowNanos / NANOS_PER_MILLI); // progress notifications for idle watchers
      watchStats = watchers.stats();
      eventBytes = watchers.eventBytes();
      heap.update();
    }
    work += watchers.doWork(); // after the tick, whose messages must not wait for the next turn
    if (watchers.readsCompactedVersions()) {
      return work;
    }
    int removed = compactions.step(nowNanos, idle && work == 0);
    if (removed > 0) {
      heap.update(); // or more history would be given up for heap that is free already
    }
    return work + removed;
  }

  private int expireLeases(long nowNanos) {
    int count = leases.expire(nowNanos);
    if (count > 0) {
      meter.expired(count);
    }
    return count;
  }

  /** See {@link CompactionFlow#isFreeingSpace}. */
  boolean isFreeingSpace() {
    return compactions.isFreeingSpace();
  }

  @Override
  public long deadlineNanos() {
    long removal = watchers.readsCompactedVersions() ? Long.MAX_VALUE : compactions.deadlineNanos();
    return Math.min(removal, Math.min(leases.deadlineNanos(), nextTickNanos));
  }

  @Override
  public void onStop() {
    CloseSteps.runAll(compactions::close, leases::stop);
  }

  DeleteMonitor deleteMonitor() {
    return applier.deleteMonitor();
  }

  /** Watcher statistics, at most one tick old. Any thread. */
  WatchStats watchStats() {
    return watchStats;
  }

  /** At most one tick old. Any thread. */
  long eventBytes() {
    return eventBytes;
  }
}
