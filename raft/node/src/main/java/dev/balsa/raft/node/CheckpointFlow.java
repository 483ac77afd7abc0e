package dev.balsa.raft.node;

import dev.balsa.raft.Entry;
import dev.balsa.raft.Members;
import dev.balsa.raft.RestoredState;
import dev.balsa.raft.SnapshotMetadata;
import java.util.function.Consumer;

/**
 * Releases old log entries: flushes the store, marks the log, and drops the entries before the
 * mark.
 *
 * <pre>
 *  apply agent   every so many entries,
 *                or so many bytes of them       -> CheckpointDue(index, term)
 *  node agent    adds the members of that index -> flush in the background
 *  background    store durable up to the index  -> StoreFlushed(mark)
 *  node agent    the next log batch carries the mark; Raft drops all but the catch-up entries
 *  log agent     mark on disk, older segments released
 * </pre>
 *
 * <p>This order makes it safe: the log is released only up to what the store has on disk.
 *
 * <p>Bytes count as well as entries, because entries after the last mark are replayed by the next
 * start, which reads them into memory: ten thousand entries may be a megabyte or ten gigabytes. For
 * the same reason, applying waits for a checkpoint that the writes have left far behind.
 */
final class CheckpointFlow {

  /**
   * The state after a start: the store may have applied more of the log than the last checkpoint
   * covers.
   *
   * @param markIndex index of the last checkpoint
   * @param bytesSince bytes of later entries that the store has applied
   */
  record Replayed(long markIndex, long bytesSince) {

    static Replayed of(RestoredState restored) {
      long bytes = 0;
      for (Entry entry : restored.entries()) {
        bytes += entry.index() <= restored.appliedIndex() ? entry.sizeBytes() : 0;
      }
      return new Replayed(restored.snapshot().index(), bytes);
    }
  }

  /**
   * When checkpoints are made.
   *
   * @param everyEntries entries between two checkpoints
   * @param everyBytes the same in bytes, whichever is reached first
   * @param maxReplayBytes the most that is applied beyond the last mark in the log
   */
  record Limits(long everyEntries, long everyBytes, long maxReplayBytes) {}

  private final Runnable checkpoint;
  private final NodeEnvironment environment;
  private final NodeInbox<?> inbox;
  private final Limits limits;
  private final Runnable wakeApply;
  private final Consumer<Throwable> onFailure;

  /** Index of the last requested checkpoint. Apply thread. */
  private long lastIndex;

  /** Bytes of the entries applied since then. Apply thread. */
  private long bytesSince;

  /** Bytes of the entries between the last two requested checkpoints. Apply thread. */
  private long bytesBefore;

  /** Whether those two together have reached the limit. Set by the apply agent. */
  private volatile boolean atLimit;

  /**
   * Whether the last requested checkpoint could not start because the background queue was full, or
   * does not {@link #cover} enough, so that one is still due.
   */
  private volatile boolean refused;

  /**
   * The index of the checkpoint under way, 0 if none; the next one waits for it. Set by the apply
   * agent while it is 0, reset by the node agent. The flush of a checkpoint that was overtaken by a
   * snapshot may still run beside the next one; its end must not be taken for the end of the next
   * one.
   */
  private volatile long underWayIndex;

  /**
   * @param checkpoint makes the state machine durable
   */
  CheckpointFlow(
      Runnable checkpoint,
      NodeEnvironment environment,
      NodeInbox<?> inbox,
      Limits limits,
      Replayed replayed,
      Runnable wakeApply,
      Consumer<Throwable> onFailure) {
    this.checkpoint = checkpoint;
    this.environment = environment;
    this.inbox = inbox;
    this.limits = limits;
    this.wakeApply = wakeApply;
    this.lastIndex = replayed.markIndex();
    this.bytesSince = replayed.bytesSince();
    this.onFailure = onFailure;
  }

  /**
   * Called by the apply agent after each batch.
   *
   * @param bytes bytes of the batch's entries
   */
  void applied(long index, long term, long bytes) {
    bytesSince += bytes;
    if (underWayIndex == 0
        && (refused
            || index - lastIndex >= limits.everyEntries
            || bytesSince >= limits.everyBytes)) {
      refused = false;
      underWayIndex = index;
      lastIndex = index;
      bytesBefore = bytesSince;
      bytesSince = 0;
      inbox.post(new NodeInbox.Event.CheckpointDue(index, term));
    }
    if (atLimit != (bytesBefore + bytesSince >= limits.maxReplayBytes)) {
      atLimit = !atLimit;
    }
  }

  /** Makes the next checkpoint due if none covers an index yet. Apply thread. */
  void cover(long index) {
    if (lastIndex < index) {
      refused = true;
    }
  }

  /** Whether the apply agent has to wait for the checkpoint under way, whose end wakes it. */
  boolean blocksApplying() {
    return atLimit && underWayIndex != 0;
  }

  /** Called by the node agent, which knows the members as of that index. */
  void start(NodeInbox.Event.CheckpointDue due, Members members) {
    SnapshotMetadata mark = new SnapshotMetadata(due.index(), due.term(), members);
    boolean taken = environment.execute(NodeEnvironment.Job.CHECKPOINT, () -> flush(mark));
    if (!taken) {
      refused = true; // set first: a thread that sees no checkpoint under way must also see why
      finished(due.index());
    }
  }

  private void flush(SnapshotMetadata mark) {
    try {
      checkpoint.run();
      inbox.post(new NodeInbox.Event.StoreFlushed(mark));
    } catch (RuntimeException e) {
      onFailure.accept(e); // a store that cannot write must not continue
    } catch (Error e) {
      onFailure.accept(e); // or applying would wait for this checkpoint for ever
      throw e; // the environment may supervise its tasks
    }
  }

  /** Called by the apply agent when a snapshot of another member's store has replaced the log. */
  void installed(long index) {
    lastIndex = index;
    bytesSince = 0;
  }

  /** Called by the node agent when the mark at an index is in the log, or no longer needed. */
  void finished(long index) {
    if (underWayIndex == index) {
      end();
    }
  }

  /** Called by the node agent when a snapshot up to an index has marked the log instead. */
  void overtaken(long index) {
    if (underWayIndex <= index) {
      end();
    }
  }

  private void end() {
    underWayIndex = 0;
    if (atLimit) {
      wakeApply.run();
    }
  }
}
