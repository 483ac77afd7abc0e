package dev.balsa.server.member;

import dev.balsa.mvcc.PreparedStore;
import dev.balsa.mvcc.Store;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.platform.env.Agent;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.AppliedEntry;
import dev.balsa.server.state.apply.Applier;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MembershipApplier;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import dev.balsa.watch.WatchHub;
import dev.balsa.watch.WatchStats;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;

/**
 * Applies committed entries in log order, then notifies the waiting clients, the watchers and the
 * reads that waited for them.
 *
 * <p>Owns the store's write side, the watch hub and the lease expiry tracker. Only entries that are
 * committed and on this member's own disk arrive here.
 */
final class ApplyAgent implements Agent {

  /**
   * The collaborators of the apply agent.
   *
   * @param revoke proposes the revocation of a lease
   * @param onFailure receives the error that stopped the agent
   */
  record Parts(
      Store store,
      ClusterState cluster,
      AuthState auth,
      Applier applier,
      RevisionTimeRecorder times,
      WatchHub watchers,
      LeaseExpiryTracker leases,
      PendingRequests pending,
      MembershipApplier membership,
      CompactionFlow compactions,
      CheckpointFlow checkpoints,
      SnapshotReceiver snapshots,
      NodeInbox inbox,
      ApplyMeter meter,
      Clock clock,
      LeaseExpiryTracker.Revocation revoke,
      Consumer<Throwable> onFailure) {}

  /** A task that must run on the apply thread. */
  @FunctionalInterface
  interface Task {

    /**
     * Runs on the apply thread, between batches.
     *
     * @param nowNanos the clock's {@code nanoTime}
     */
    void run(long nowNanos);
  }

  /** Work for the apply agent, in log order. */
  sealed interface Work {

    /**
     * Committed entries.
     *
     * @param committedNanos when they were committed
     */
    record Entries(List<Entry> entries, long committedNanos) implements Work {}

    /** A snapshot of another member's store, which replaces all entries up to its mark. */
    record Installation(SnapshotMetadata mark, PreparedStore store) implements Work {}
  }

  /** Committed batches that may queue; the node agent holds further ones back. */
  static final int MAX_COMMITTED_BATCHES = 1_024;

  /** Watch and lease requests that may queue; further ones are answered with an overload error. */
  static final int MAX_TASKS = 65_536;

  /**
   * The most entries in one store batch: enough to share the batch's cost, few enough that a reply
   * does not wait long for the rest of its batch.
   */
  static final int MAX_ENTRIES_PER_BATCH = 512;

  /**
   * The most bytes of commands in one store batch. Larger ones gain nothing, and their buffers
   * would fill the old generation of the heap.
   */
  static final int MAX_BYTES_PER_BATCH = 512 << 10;

  /**
   * Linearizable reads released in one turn. Reads of connections are only handed over here, to
   * their connection or to the background; reads from within the JVM read a handful of keys each.
   * {@link WaitingReads#MAX_TURN_NANOS} also limits a turn.
   */
  static final int MAX_READS_PER_TURN = 512;

  private static final Log LOG = Log.of(ApplyAgent.class);
  private static final int MAX_TASKS_PER_TURN = 1_024;
  private static final int TASK_CHUNK = 1_024;
  private static final long TICK_NANOS = 100_000_000L;
  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Parts context;
  private final SpscAtomicArrayQueue<Work> committed =
      new SpscAtomicArrayQueue<>(MAX_COMMITTED_BATCHES);
  private final MpscUnboundedAtomicArrayQueue<Task> tasks =
      new MpscUnboundedAtomicArrayQueue<>(TASK_CHUNK);
  private final WaitingReads reads;
  private final ArrayDeque<Entry> queue = new ArrayDeque<>();

  /** A snapshot of another member's store, installed once the queue is empty; null if none. */
  private Work.Installation installation;

  private final CommitTimes commits = new CommitTimes();
  private final List<AppliedEntry> batch = new ArrayList<>(MAX_ENTRIES_PER_BATCH);
  private long batchBytes;

  /** When the entries of {@link #batch} were committed. */
  private final long[] committedNanos = new long[MAX_ENTRIES_PER_BATCH];

  /** How long it took to apply them. */
  private final long[] tookNanos = new long[MAX_ENTRIES_PER_BATCH];

  /**
   * [INVARIANT] never above what is committed and persisted on this member; raised only after the
   * store has published the state.
   */
  private volatile long appliedIndex;

  private long appliedTerm;
  private long nextTickNanos;
  private volatile WatchStats watchStats;

  /**
   * The last index in the open batch; ahead of {@link #appliedIndex} until the batch is published.
   */
  private long batchIndex;

  /** Continues from the store's applied index: the entry after it must come first. */
  ApplyAgent(Parts context, long nowNanos) {
    this.context = context;
    this.reads = new WaitingReads(context.clock()::nanoTime);
    this.nextTickNanos = nowNanos;
    this.watchStats = context.watchers().stats();
    this.batchIndex = context.store().appliedIndex();
    this.appliedIndex = batchIndex;
    this.appliedTerm = context.store().appliedTerm();
  }

  /** Stamps entries that were just committed with the current time. Any thread. */
  Work stamped(List<Entry> entries) {
    return new Work.Entries(entries, context.clock().nanoTime());
  }

  /**
   * Hands over the next part of the log. Node agent only. False if the queue is full: try later.
   */
  boolean offer(Work next) {
    return committed.offer(next);
  }

  /** Queues a task for the apply thread. Any thread. False if the queue is full. */
  boolean offer(Task task) {
    return tasks.size() < MAX_TASKS && tasks.offer(task);
  }

  /**
   * Queues a task that must not be lost, such as the end of a stream or a change of role. Any
   * thread. Not limited here, because streams and read rounds have limits of their own.
   */
  void tell(Task task) {
    tasks.offer(task);
  }

  /** The highest index whose effects are visible. Any thread. */
  long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public String name() {
    return "balsa-apply";
  }

  @Override
  public int doWork(long nowNanos) throws Exception {
    takeCommitted();
    // Requests that came before these entries were committed are handled first: a client may
    // renew a lease one last time and revoke it right afterwards.
    int work = drainTasks(nowNanos);
    work += applyCommitted(nowNanos);
    work += reads.release(appliedIndex, MAX_READS_PER_TURN, () -> context.store().view());
    work += context.watchers().doWork();
    work += expireLeases(nowNanos);
    tick(nowNanos);
    return work + context.compactions().step(nowNanos, work == 0);
  }

  /**
   * Serves the queued watch and lease requests. On a member without peers, they would otherwise
   * wait until the next batch is written and applied.
   */
  int serveRequests(long nowNanos) {
    int served = drainTasks(nowNanos);
    context.watchers().flush();
    return served;
  }

  private int applyCommitted(long nowNanos) throws Exception {
    if (queue.isEmpty()) {
      return installation == null ? 0 : install(nowNanos);
    }
    int count = 0;
    long bytes = 0;
    context.store().beginBatch();
    while (count < MAX_ENTRIES_PER_BATCH && bytes < MAX_BYTES_PER_BATCH && !queue.isEmpty()) {
      Entry entry = queue.poll();
      requireNext(entry);
      applyOne(entry);
      bytes += entry.sizeBytes();
      count++;
      appliedTerm = entry.term();
      if (entry.type() != EntryType.NORMAL) {
        break; // a membership change ends the batch, so that later entries are judged by the new
        // members
      }
    }
    finishBatch(nowNanos);
    return count;
  }

  private void takeCommitted() {
    while (installation == null && queue.size() < MAX_ENTRIES_PER_BATCH) {
      Work next = NodeInbox.nextOf(committed);
      if (next == null) {
        return;
      }
      if (next instanceof Work.Entries some) {
        queue.addAll(some.entries());
        commits.add(some.entries().get(some.entries().size() - 1).index(), some.committedNanos());
      } else {
        installation = (Work.Installation) next;
      }
    }
  }

  /**
   * Replaces this member's store with a snapshot of another member's, and reloads everything
   * derived from it.
   */
  private int install(long nowNanos) {
    Work.Installation next = installation;
    installation = null;
    long index = next.mark().index();
    context.store().install(next.store());
    context.cluster().reload();
    context.auth().reload();
    context.times().reload();
    context.leases().replaced(context.store().leases().all(), nowNanos);
    context.watchers().restored();
    batchIndex = index;
    appliedTerm = next.mark().term();
    appliedIndex = index;
    context.checkpoints().installed(index);
    context.snapshots().installed();
    context.inbox().tell(new NodeInbox.Event.SnapshotInstalled());
    LOG.info(
        "the store stands on a snapshot of the leader's now",
        "index",
        index,
        "revision",
        context.store().view().revision());
    reads.release(appliedIndex, MAX_READS_PER_TURN, () -> context.store().view());
    return 1;
  }

  private void requireNext(Entry entry) {
    if (entry.index() != batchIndex + 1) {
      throw new IllegalStateException(
          "committed entry " + entry.index() + " arrived where " + (batchIndex + 1) + " was due");
    }
    batchIndex = entry.index();
  }

  private void applyOne(Entry entry) throws Exception {
    batchBytes += entry.sizeBytes();
    if (entry.type() != EntryType.NORMAL) {
      context
          .inbox()
          .tell(new NodeInbox.Event.ConfApplied(entry.index(), context.membership().apply(entry)));
    } else if (entry.sizeBytes() > 0) {
      committedNanos[batch.size()] = commits.of(entry.index());
      context.times().entry(entry.term(), entry.data());
      long began = context.clock().nanoTime();
      AppliedEntry applied = context.applier().apply(entry.index(), entry.data());
      long took = context.clock().nanoTime() - began;
      tookNanos[batch.size()] = took;
      context.meter().took(entry, applied, took);
      if (!applied.events().isEmpty()) {
        boolean named = context.auth().snapshot().isEnabled();
        context.times().wrote(applied.eventRevision(), named ? entry.data() : null);
      } else if (applied.kind() == CommandKind.FINISH_MOVE
          && applied.outcome() instanceof CommandOutcome.Done done) {
        context.times().moveFinished(done.revision());
      }
      batch.add(applied);
    }
  }

  private void finishBatch(long nowNanos) {
    for (int i = 0; i < batch.size(); i++) {
      updateLeaseExpiry(batch.get(i), nowNanos);
    }
    // The batch is durable in the log, and readers see it: no client has to wait for the engine.
    long publishNanos = context.clock().nanoTime();
    context.store().publishBatch(batchIndex, appliedTerm);
    long publishedNanos = context.clock().nanoTime();
    appliedIndex = batchIndex;
    publishEvents();
    for (int i = 0; i < batch.size(); i++) {
      announce(batch.get(i), committedNanos[i], tookNanos[i]);
    }
    batch.clear();
    if (context.store().isWriteDue()) {
      writeStore();
    } else {
      // Counted now, because the write may be a reader's, which is not measured.
      context.meter().committed(publishedNanos - publishNanos);
    }
    context.inbox().applied(appliedIndex);
    context.checkpoints().applied(appliedIndex, appliedTerm, batchBytes);
    batchBytes = 0;
  }

  private void writeStore() {
    long startNanos = context.clock().nanoTime();
    context.store().writeBatch();
    context.meter().committed(context.clock().nanoTime() - startNanos);
  }

  /**
   * Sends events before the answers to their writes: both wake other threads, and the thread woken
   * first gets a core first.
   */
  private void publishEvents() {
    for (AppliedEntry applied : batch) {
      if (!applied.events().isEmpty()) {
        context.watchers().publish(applied.events(), applied.eventRevision());
      }
    }
    context.watchers().flush();
  }

  /**
   * Runs before the batch is visible, because other threads renew leases meanwhile: a client that
   * sees a lease revoked must not be able to renew it.
   */
  private void updateLeaseExpiry(AppliedEntry applied, long nowNanos) {
    if (applied.leaseId() == 0) {
      return;
    } else if (applied.kind() == CommandKind.LEASE_GRANT) {
      CommandOutcome.LeaseGranted granted = (CommandOutcome.LeaseGranted) applied.outcome();
      context.leases().granted(granted.id(), granted.ttlSeconds(), nowNanos);
    } else if (applied.kind() == CommandKind.LEASE_REVOKE) {
      context.leases().removeRevoked(applied.leaseId());
    }
  }

  private void announce(AppliedEntry applied, long committedAtNanos, long took) {
    context.meter().applied(applied);
    if (applied.kind() == CommandKind.LEASE_REVOKE && applied.leaseId() != 0) {
      context.leases().answerRevoked(applied.leaseId());
    }
    if (!context.compactions().holdsBack(applied)) {
      context.pending().applied(applied.requestId(), applied.outcome(), committedAtNanos, took);
    }
  }

  private int drainTasks(long nowNanos) {
    int count = 0;
    for (Task task;
        count < MAX_TASKS_PER_TURN && (task = NodeInbox.nextOf(tasks)) != null;
        count++) {
      task.run(nowNanos);
    }
    return count;
  }

  /**
   * Runs reads once this member has applied the index they need. Apply thread; other threads call
   * it through a task.
   */
  void await(WaitingReads.Round wait) {
    reads.add(wait);
  }

  /**
   * Releases the reads that need not come to the apply thread, and returns the others. Any thread.
   */
  WaitingReads.Round releaseIfApplied(WaitingReads.Round round) {
    return round.index() <= appliedIndex && round.reads().size() <= MAX_READS_PER_TURN
        ? round.passOn(context.store().view())
        : round;
  }

  private int expireLeases(long nowNanos) {
    List<Long> expired = context.leases().expired(nowNanos);
    for (long id : expired) {
      context.revoke().revoke(id, context.leases().term());
    }
    if (!expired.isEmpty()) {
      context.meter().expired(expired.size());
    }
    return expired.size();
  }

  /**
   * Sends progress notifications to idle watchers, refreshes the watcher statistics, and writes the
   * small batches that have gathered.
   */
  private void tick(long nowNanos) {
    if (nowNanos - nextTickNanos >= 0) {
      nextTickNanos = nowNanos + TICK_NANOS;
      context.watchers().tick(nowNanos / NANOS_PER_MILLI);
      watchStats = context.watchers().stats();
      if (context.store().hasUnwritten()) {
        writeStore();
      }
    }
  }

  /** Watcher statistics, at most one tick old. Any thread. */
  WatchStats watchStats() {
    return watchStats;
  }

  @Override
  public long deadlineNanos() {
    return Math.min(
        context.compactions().deadlineNanos(),
        Math.min(context.leases().deadlineNanos(), nextTickNanos));
  }

  @Override
  public void onFailure(Throwable cause) {
    context.onFailure().accept(cause);
  }

  @Override
  public void onClose() {
    reads.close();
    // The tasks include reads whose index was just confirmed: they are answered, too.
    for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run(0); // pending requests are answered; watchers added now end with their streams
    }
    context.compactions().close();
  }

  /** Commit times of the entries that wait to be applied. Apply agent only. */
  static final class CommitTimes {

    private record Batch(long lastIndex, long nanos) {}

    /** In log order; no more than the queued batches. */
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();

    /** Records the commit time of the entries up to an index that have no time yet. */
    void add(long lastIndex, long nanos) {
      batches.add(new Batch(lastIndex, nanos));
    }

    /** When an entry was committed; 0 if unknown. Must be called with rising indexes. */
    long of(long index) {
      while (!batches.isEmpty() && batches.peek().lastIndex() < index) {
        batches.poll();
      }
      return batches.isEmpty() ? 0 : batches.peek().nanos();
    }
  }
}
