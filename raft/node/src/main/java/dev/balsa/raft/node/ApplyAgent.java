package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;

/**
 * Passes committed entries to the state machine in log order, then answers the clients and the
 * reads that waited for them. Only entries that are committed and on this member's own disk arrive
 * here.
 */
final class ApplyAgent<R, V> implements Agent {

  /** Work for the apply agent, in log order. */
  sealed interface Work {

    /**
     * Committed entries.
     *
     * @param committedNanos when they were committed
     */
    record Entries(List<Entry> entries, long committedNanos) implements Work {}

    /** A snapshot of another member's store, which replaces all entries up to its mark. */
    record Installation(SnapshotMetadata mark, Snapshot snapshot) implements Work {}
  }

  /** Committed batches that may queue; the node agent holds further ones back. */
  static final int MAX_COMMITTED_BATCHES = 1_024;

  /** Tasks that may queue; further ones are refused. */
  static final int MAX_TASKS = 65_536;

  /**
   * The most entries in one batch: enough to share the batch's cost, few enough that a reply does
   * not wait long for the rest of its batch.
   */
  static final int MAX_ENTRIES_PER_BATCH = 512;

  /**
   * The most bytes of commands in one batch. Larger ones gain nothing, and their buffers would fill
   * the old generation of the heap.
   */
  static final int MAX_BYTES_PER_BATCH = 512 << 10;

  /**
   * Linearizable reads released in one turn. {@link WaitingReads#MAX_TURN_NANOS} also limits a
   * turn.
   */
  static final int MAX_READS_PER_TURN = 512;

  private static final int MAX_TASKS_PER_TURN = 1_024;
  private static final int TASK_CHUNK = 1_024;

  private final StateMachine<R, V> machine;
  private final ApplyHooks hooks;
  private final AtomicLong appliedBytes = new AtomicLong();

  /** Node agent only. */
  private long committedBytes;

  private final NodeEnvironment environment;
  private final NodeInbox<V> inbox;
  private final CheckpointFlow checkpoints;
  private final Waker waker;
  private final Consumer<Throwable> onFailure;
  private final SpscAtomicArrayQueue<Work> committed =
      new SpscAtomicArrayQueue<>(MAX_COMMITTED_BATCHES);
  private final MpscUnboundedAtomicArrayQueue<LongConsumer> tasks =
      new MpscUnboundedAtomicArrayQueue<>(TASK_CHUNK);
  private final WaitingReads<V> reads;
  private final Supplier<V> view;
  private final ArrayDeque<Entry> queue = new ArrayDeque<>();
  private final List<Entry> batch = new ArrayList<>(MAX_ENTRIES_PER_BATCH);
  private final BatchResults<R> results;

  /** A snapshot of another member's store, installed once the queue is empty; null if none. */
  private Work.Installation installation;

  private boolean machineStopped;

  /**
   * [INVARIANT] never above what is committed and persisted on this member; raised only after the
   * state machine has published the state.
   */
  private volatile long appliedIndex;

  /** Continues after the restored applied index. */
  ApplyAgent(NodeContext<R, V> node, RestoredState restored, Waker waker) {
    this.machine = node.machine();
    this.hooks = this.machine instanceof ApplyHooks own ? own : new ApplyHooks() {};
    this.environment = node.environment();
    this.inbox = node.inbox();
    this.onFailure = node.onFailure();
    this.waker = waker;
    view = machine::view;
    reads = new WaitingReads<>(environment::nanoTime);
    results = new BatchResults<>(node.pending(), node.settings().codec(), MAX_ENTRIES_PER_BATCH);
    appliedIndex = restored.appliedIndex();
    checkpoints =
        new CheckpointFlow(
            machine::checkpoint,
            environment,
            inbox,
            new CheckpointFlow.Limits(
                node.settings().checkpointEntries(),
                node.settings().logMemory().markBytes(),
                node.settings().logMemory().replayBytes()),
            CheckpointFlow.Replayed.of(restored),
            waker::wake,
            onFailure);
  }

  CheckpointFlow checkpoints() {
    return checkpoints;
  }

  /** Stamps entries that were just committed with the current time. Node agent only. */
  Work stamped(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      committedBytes += entries.get(i).sizeBytes();
    }
    return new Work.Entries(entries, environment.nanoTime());
  }

  /** The bytes of committed entries that wait to be applied. Node agent only. */
  long unappliedBytes() {
    return committedBytes - appliedBytes.get();
  }

  /**
   * Hands over the next part of the log. Node agent only. False if the queue is full: try later.
   */
  boolean offer(Work next) {
    return committed.offer(next);
  }

  void wake() {
    waker.wake();
  }

  /** Queues a task for the apply thread. Any thread. False if the queue is full. */
  boolean tryPost(LongConsumer task) {
    if (tasks.size() >= MAX_TASKS) {
      return false;
    }
    post(task);
    return true;
  }

  /** Queues a task that must not be lost. Any thread. Callers must have limits of their own. */
  void post(LongConsumer task) {
    tasks.offer(task);
    waker.wake();
  }

  /** Notifies the state machine before it gets the entries that are handed over next. */
  void leadershipChanged(long term) {
    tasks.offer(now -> hooks.onLeadershipChange(term, now));
  }

  /**
   * Runs reads once their index is applied; those that only pass the view on, at once if it is.
   * Node agent.
   */
  void release(WaitingReads.Round<V> round) {
    boolean isApplied = round.index() <= appliedIndex && round.reads().size() <= MAX_READS_PER_TURN;
    WaitingReads.Round<V> rest = isApplied ? round.passOn(machine.view()) : round;
    if (!rest.reads().isEmpty()) {
      post(now -> reads.add(rest));
    }
  }

  /** Runs a task on the apply thread once an index is applied, unless the node stops before. */
  void whenApplied(Runnable task, long index) {
    ReadCallback<V> read = ReadCallback.of(state -> task.run(), stopped -> {});
    post(now -> reads.add(new WaitingReads.Round<>(index, List.of(read))));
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
  public int doWork(long nowNanos) throws IOException {
    takeCommitted();
    // Tasks that came before these entries were committed run first: a client may renew a lease
    // one last time and revoke it right afterwards.
    int work = drainTasks();
    if (!queue.isEmpty()) {
      work += checkpoints.blocksApplying() ? 0 : applyBatch();
    } else if (installation != null) {
      work += install();
    }
    work += reads.release(appliedIndex, MAX_READS_PER_TURN, view);
    return work + hooks.doWork(environment.nanoTime(), work == 0);
  }

  /**
   * Runs the queued tasks. On a member without peers, they would otherwise wait until the next
   * batch is written and applied.
   */
  int runTasks() {
    int count = drainTasks();
    hooks.afterTasks();
    return count;
  }

  private void takeCommitted() {
    while (installation == null && queue.size() < MAX_ENTRIES_PER_BATCH) {
      switch (NodeInbox.nextOf(committed)) {
        case null -> {
          return;
        }
        case Work.Entries(var entries, long committedNanos) -> {
          queue.addAll(entries);
          results.committed(entries.getLast().index(), committedNanos);
        }
        case Work.Installation next -> installation = next;
      }
    }
  }

  private int applyBatch() throws IOException {
    long bytes = fillBatch();
    int count = batch.size();
    Entry last = batch.get(count - 1);
    machine.apply(batch, results);
    batch.clear();
    if (last.type() != EntryType.NORMAL) {
      inbox.post(results.takeChange(last.index())); // before its index counts as applied
    }
    appliedBytes.lazySet(appliedBytes.get() + bytes);
    appliedIndex = last.index();
    results.deliver(last.index());
    hooks.afterBatch();
    inbox.applied(last.index());
    if (machine instanceof SnapshotHooks snapshots) {
      checkpoints.cover(snapshots.lastWithheldIndex()); // so that no later start has those entries
    }
    checkpoints.applied(last.index(), last.term(), bytes);
    return count;
  }

  /** Moves the next entries from the queue to the batch, and returns their size. */
  private long fillBatch() {
    long bytes = 0;
    long expected = appliedIndex + 1;
    while (batch.size() < MAX_ENTRIES_PER_BATCH
        && bytes < MAX_BYTES_PER_BATCH
        && !queue.isEmpty()) {
      Entry entry = queue.poll();
      if (entry.index() != expected) {
        throw new IllegalStateException(
            "expected committed entry " + expected + ", but got " + entry.index());
      }
      expected++;
      batch.add(entry);
      bytes += entry.sizeBytes();
      if (entry.type() != EntryType.NORMAL) {
        break; // later entries are judged by the new members
      }
    }
    return bytes;
  }

  private int install() {
    Work.Installation next = installation;
    installation = null;
    machine.install(next.snapshot());
    appliedIndex = next.mark().index();
    checkpoints.installed(appliedIndex);
    next.snapshot().close();
    inbox.post(new NodeInbox.Event.SnapshotInstalled());
    return 1;
  }

  /** Each task gets a time of its own: it may have been posted long after the turn began. */
  private int drainTasks() {
    int count = 0;
    for (LongConsumer task;
        count < MAX_TASKS_PER_TURN && (task = NodeInbox.nextOf(tasks)) != null;
        count++) {
      task.accept(environment.nanoTime());
    }
    return count;
  }

  @Override
  public long deadlineNanos() {
    return hooks.deadlineNanos();
  }

  @Override
  public void onFailure(Throwable cause) {
    onFailure.accept(cause);
  }

  @Override
  public void onClose() {
    CloseSteps.runAll(
        reads::close,
        // The tasks include reads whose index was just confirmed: they are answered, too.
        () -> CloseSteps.drain(tasks::poll, task -> task.accept(0)),
        this::stopMachine);
  }

  private void stopMachine() {
    if (!machineStopped) {
      hooks.onStop();
      machineStopped = true;
    }
  }
}
