package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.HardState;
import dev.balsa.raft.Message;
import dev.balsa.raft.Ready;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.wal.LogSegments;
import dev.balsa.wal.Wal;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Writes the log. One batch is in flight at a time. While the disk syncs, the node agent gathers
 * the next batch, which gives group commit without a timer.
 */
final class WalAgent implements Agent {

  /**
   * What the log agent makes durable in one write.
   *
   * @param hardState null if unchanged
   * @param sync whether it must be on disk before {@code sendAfter} leaves and the batch counts as
   *     persisted
   * @param sendAfter messages that may leave only when this batch is durable
   * @param fromRaft the persist part that Raft waits for; null if none
   * @param mark a snapshot mark to write after the batch, and up to which the log is then released;
   *     null for none
   */
  record Batch(
      HardState hardState,
      List<Entry> entries,
      boolean sync,
      List<Message> sendAfter,
      Ready fromRaft,
      SnapshotMetadata mark) {

    /** The mark of a snapshot that replaces the log, to be written first; null for none. */
    SnapshotMetadata replacement() {
      return fromRaft == null ? null : fromRaft.snapshot();
    }

    /** A batch with Raft's persist part. */
    static Batch of(Ready ready, HardState hardState) {
      return new Batch(
          hardState, ready.entries(), ready.mustSync(), ready.sendAfterPersist(), ready, null);
    }

    /**
     * A batch with a mark. The hard state is written before it, because a mark counts only up to
     * the commit index in the log.
     */
    static Batch of(SnapshotMetadata mark, HardState hardState) {
      return new Batch(hardState, List.of(), false, List.of(), null, mark);
    }
  }

  /**
   * After a batch that takes this long, the log saves syncs. A new segment takes five, and the
   * renewal of a lease that waits for them would be too late.
   */
  private static final long SLOW_NANOS = 1_000_000_000L;

  private final Wal wal;
  private final Consumer<Throwable> onFailure;

  /** The batch to write; filled by the node agent when empty, emptied by this agent when taken. */
  private final AtomicReference<Batch> next = new AtomicReference<>();

  /** The batch that is durable but that the node agent has not taken yet. */
  private final AtomicReference<Batch> finished = new AtomicReference<>();

  /**
   * Whether to wake the node agent when the batch is durable; otherwise it checks in its next turn.
   */
  private volatile boolean isAwaited = true;

  /** Sampled for metrics. */
  private volatile long writtenBytes;

  /** When the batch in flight was handed over. */
  private volatile long handedOverNanos;

  /** The batches that were synced; written by this agent alone. */
  private volatile LogWrites synced = new LogWrites(0, 0, 0);

  /** How long the last of them took. */
  private long lastSyncedNanos;

  /** The store has everything up to this index on disk. */
  private long markedIndex;

  /** The length of the log when a segment was last deleted. */
  private long bytesAtDeletion;

  /** The first entry that lagging members need. Set by the node agent. */
  private volatile long keptFrom = Long.MAX_VALUE;

  /** Whether segments were kept for lagging members, and have not all been deleted since. */
  private volatile boolean keepsMore;

  /** Set by the node agent, so that those segments go even if nothing is written. */
  private volatile boolean trimDue;

  /** See {@link NodeListener#survivesLogFailure}. Set before the agent starts. */
  private Predicate<IOException> survives = failure -> false;

  /** Whether a write has failed; its batch stays in flight for good. */
  private boolean halted;

  private final NodeEnvironment environment;
  private final Runnable wakeNode;

  /**
   * @param wakeNode wakes the node agent when a batch is durable
   */
  WalAgent(Wal wal, NodeEnvironment environment, Runnable wakeNode, Consumer<Throwable> onFailure) {
    this.environment = environment;
    this.wakeNode = wakeNode;
    this.wal = wal;
    this.onFailure = onFailure;
    wal.saveSyncsWhile(this::isDiskSlow);
  }

  private boolean isDiskSlow() {
    return lastSyncedNanos > SLOW_NANOS
        || (next.get() != null && environment.nanoTime() - handedOverNanos > SLOW_NANOS);
  }

  void surviveIf(Predicate<IOException> test) {
    survives = test;
  }

  /**
   * Hands over a batch. Node agent only, and only when none is in flight.
   *
   * @param awaited whether the node agent is to be woken when it is durable; if not, {@link #await}
   *     can still ask for that
   */
  void write(Batch batch, boolean awaited) {
    isAwaited = awaited;
    handedOverNanos = environment.nanoTime();
    if (!next.compareAndSet(null, batch)) {
      throw new IllegalStateException("a second log batch while one is in flight");
    }
  }

  /**
   * Asks to be woken for the batch in flight. It may have become durable just before, without a
   * wake-up, so the caller must check again afterwards. Node agent only.
   */
  void await() {
    isAwaited = true;
  }

  /** The batch that has become durable since the last call, or null. Node agent only. */
  Batch takeFinished() {
    return finished.get() == null ? null : finished.getAndSet(null);
  }

  /** Bytes written since the log was opened. Any thread. */
  long writtenBytes() {
    return writtenBytes;
  }

  /** How long batches have taken. Any thread. */
  LogWrites writes() {
    long nowNanos = environment.nanoTime();
    long pending = next.get() == null ? 0 : Math.max(0, nowNanos - handedOverNanos);
    LogWrites done = synced;
    return new LogWrites(done.count(), done.totalNanos(), pending);
  }

  @Override
  public String name() {
    return "balsa-wal";
  }

  @Override
  public int doWork(long nowNanos) throws IOException {
    return write() + prepare();
  }

  /** Writes the waiting batch, if any. Returns the number of batches. */
  int write() throws IOException {
    Batch batch = next.get();
    if (batch == null || halted) {
      return 0;
    }
    try {
      persist(batch);
    } catch (IOException e) {
      if (!survives.test(e)) {
        throw e;
      }
      halted = true;
    }
    return 1;
  }

  private void persist(Batch batch) throws IOException {
    if (batch.replacement() != null) {
      wal.saveSnapshot(batch.replacement());
    }
    wal.append(batch.hardState(), batch.entries(), batch.sync());
    if (batch.mark() != null) {
      wal.saveSnapshot(batch.mark());
      markedIndex = batch.mark().index();
    } else if (batch.replacement() != null) {
      markedIndex = batch.replacement().index();
    }
    writtenBytes = wal.writtenBytes();
    if (writtenBytes - bytesAtDeletion >= wal.segmentBytes() / 2) {
      deleteOldest();
    }
    if (batch.sync()) {
      LogWrites before = synced;
      lastSyncedNanos = environment.nanoTime() - handedOverNanos;
      synced = new LogWrites(before.count() + 1, before.totalNanos() + lastSyncedNanos, 0);
    }
    next.set(null);
    // Set before isAwaited is read, just as await() sets isAwaited before the node agent checks
    // again: one of the two sees the other's write.
    finished.set(batch);
    if (isAwaited) {
      wakeNode.run();
    }
  }

  /**
   * Deletes a segment that is no longer needed and frees its space in the background, because the
   * next batch must not wait. Even so, syncs wait while the disk discards the blocks. A mark makes
   * several segments unnecessary, so their deletion is spread over the writes that follow.
   */
  private void deleteOldest() throws IOException {
    boolean keeps = keptFrom <= markedIndex && hasRoomToKeep();
    Closeable deleted = wal.release(keeps ? keptFrom - 1 : markedIndex);
    keepsMore = keeps || (keepsMore && deleted != null);
    if (deleted == null) {
      bytesAtDeletion = keeps ? writtenBytes : bytesAtDeletion;
      return;
    }
    bytesAtDeletion = writtenBytes;
    if (!environment.execute(NodeEnvironment.Job.CLEANUP, () -> close(deleted))) {
      close(deleted);
    }
  }

  /** The log never takes more than half of the space that would otherwise be free. */
  private boolean hasRoomToKeep() throws IOException {
    LogSegments segments = wal.segments();
    return segments.usableBytes() > segments.count() * wal.segmentBytes();
  }

  /**
   * Keeps the entries from an index on, if the disk has room. Node agent only.
   *
   * @return whether this agent has to be woken
   */
  boolean keepFrom(long index) {
    keptFrom = index;
    trimDue = keepsMore;
    return trimDue;
  }

  /** The current segments. Any thread. */
  LogSegments segments() {
    return wal.segments();
  }

  /** The length of a full segment. Any thread. */
  long segmentBytes() {
    return wal.segmentBytes();
  }

  private void close(Closeable file) {
    try {
      file.close();
    } catch (IOException e) {
      onFailure.accept(e);
    }
  }

  /** Prepares space for later entries, between batches. Returns how much was done. */
  int prepare() throws IOException {
    if (halted) {
      return 0;
    }
    if (trimDue) {
      trimDue = false;
      deleteOldest();
    }
    return wal.doWork();
  }

  @Override
  public long deadlineNanos() {
    return Long.MAX_VALUE;
  }

  @Override
  public void onFailure(Throwable cause) {
    onFailure.accept(cause);
  }

  @Override
  public void onClose() {
    // The node closes the log, because this thread may be ending for lack of memory, and a file
    // whose close has failed keeps its lock for good.
  }

  /** Closes the log, after the last turn. */
  void closeLog() {
    boolean interrupted = Thread.interrupted(); // an interrupt would fail the last sync
    try {
      close(wal);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
