package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The multi-version key-value store. The apply thread changes it in batches; any thread reads the
 * state of the last committed batch through {@link #view()}.
 *
 * <p>The state is a deterministic function of the applied operations: no clock, no randomness,
 * nothing specific to one member. {@link View#stateHash()} lets members compare it cheaply.
 *
 * <p>A rejected operation throws and has no effect. If the backend fails, or an operation finds
 * damage halfway, the store becomes unusable: every later change fails with CORRUPT or STORAGE, and
 * the process should restart from the data on disk.
 */
public final class Store implements AutoCloseable {

  /** Replaced as a whole by {@link #install}; other threads only read the keys of leases. */
  private volatile StoreContents contents;

  private final Batch batch = new Batch();
  private boolean batchOpen;
  private MvccException failure;

  /**
   * The state that readers see: the only field that threads share. What it shows never changes, but
   * its backend is closed some time after {@link #install} replaced it.
   */
  private volatile View view;

  private final Durability durability;
  private final CompactionHashes compactions = new CompactionHashes();

  private Store(PreparedStore first) {
    this.contents = first.take();
    this.durability = new Durability(this::view, first.appliedIndex());
    publish(first.appliedIndex(), first.appliedTerm());
  }

  /**
   * Opens the store on a backend and takes ownership of it; {@link #close} closes both. Rebuilds
   * the key index by one scan of the history.
   *
   * @throws MvccException NEWER_FORMAT, CORRUPT (naming key and revision), STORAGE; the caller must
   *     then close the backend
   */
  public static Store open(Backend backend, StoreConfig config) {
    return open(backend, config, SavedIndex.NONE);
  }

  /**
   * Opens the store with a key index saved by {@link #saveIndex}, so that only the history after
   * the index's revision is read. If the saved index cannot be used, the index is rebuilt.
   */
  public static Store open(Backend backend, StoreConfig config, SavedIndex saved) {
    return new Store(PreparedStore.open(backend, config, saved));
  }

  /** Opens a store that has been loaded, and takes ownership of it. */
  public static Store open(PreparedStore prepared) {
    return new Store(prepared);
  }

  // ---- Apply thread: snapshot of another member's store.

  /**
   * Replaces this store's contents with a snapshot of another member's store, between two batches
   * and atomically.
   *
   * <p>The snapshot must be of the same history and further along. Views handed out earlier stay
   * correct: they read the replaced backend until {@link #closeRetired} has closed it, and a newer
   * view from then on.
   *
   * @throws IllegalArgumentException if the snapshot is not ahead of this store
   */
  public void install(PreparedStore copy) {
    checkUsable();
    if (batchOpen) {
      throw new IllegalStateException("cannot install a snapshot inside a batch");
    }
    if (copy.appliedIndex() <= view.appliedIndex()) {
      throw new IllegalArgumentException(
          "a snapshot at index %s cannot replace the store at index %s"
              .formatted(copy.appliedIndex(), view.appliedIndex()));
    }
    writeBatch();
    Backend replaced = contents.backend;
    contents = copy.take();
    durability.durable(copy.appliedIndex());
    try {
      view.pins().handOver(contents.pins); // first: some pins must not read the new view
      publish(copy.appliedIndex(), copy.appliedTerm());
    } catch (OutOfMemoryError e) { // close() knows only the backend of the view
      contents.backend.close();
      throw e;
    }
    durability.retire(replaced);
  }

  // ---- Apply thread: batches.

  /** Starts a batch. All changes except physical compaction happen inside a batch. */
  public void beginBatch() {
    checkUsable();
    if (batchOpen) {
      throw new IllegalStateException("a batch is already open");
    }
    writeBatch();
    batchOpen = true;
    batch.clear();
    contents.writer.beginBatch(batch);
  }

  /**
   * Applies one operation. Later operations of the batch see its changes.
   *
   * @throws MvccException if the operation is rejected: COMPACTED, FUTURE_REVISION, KEY_NOT_FOUND,
   *     LEASE_NOT_FOUND
   */
  public ApplyResult apply(Op op) {
    return write(Writer::applyAndRead, op);
  }

  /** The same without running the operation's reads, so that their results take no memory. */
  public DeferredApply applyDeferred(Op op) {
    return write(Writer::apply, op);
  }

  private <T> T write(BiFunction<Writer, Op, T> how, Op op) {
    checkInBatch();
    try {
      return how.apply(contents.writer, op);
    } catch (MissingVersionException missing) {
      throw failed(missing.asCorruption());
    } catch (RuntimeException | Error e) {
      if (contents.writer.isHalfway()) {
        boolean damage = e instanceof MvccException known && known.kind() == Kind.CORRUPT;
        failed(new MvccException(damage ? Kind.CORRUPT : Kind.STORAGE, "stopped halfway: " + e, e));
      }
      throw e;
    }
  }

  /** Publishes the batch and writes it. */
  public void commitBatch(long appliedIndex, long appliedTerm) {
    publishBatch(appliedIndex, appliedTerm);
    writeBatch();
  }

  /**
   * Makes the batch visible. The backend receives it, atomically with the position of its last log
   * entry, only with {@link #writeBatch}, when the next batch begins, or when a reader needs it.
   * After a crash before that, the store is as it was before the batch: the log must contain it.
   */
  public void publishBatch(long appliedIndex, long appliedTerm) {
    checkInBatch();
    Meta.putApplied(batch, appliedIndex, appliedTerm);
    Meta.putState(batch, revision(), contents.hash.value(), contents.index.liveSum());
    if (!contents.formatStored) {
      Meta.putFormat(batch);
      contents.formatStored = true;
    }
    contents.backend.writeLater(batch);
    batchOpen = false;
    contents.writer.endBatch();
    contents.auxiliary.endBatch();
    publish(appliedIndex, appliedTerm);
  }

  /** Whether the backend has not received the published batch yet. */
  public boolean hasUnwritten() {
    return contents.backend.isWaiting();
  }

  /** Writes the batch that {@link #publishBatch} has published. */
  public void writeBatch() {
    try {
      contents.backend.writeWaiting();
    } catch (MvccException e) {
      throw failed(e);
    }
  }

  private void publish(long appliedIndex, long appliedTerm) {
    view = new View(contents, this::view, compactions, appliedIndex, appliedTerm);
    contents.pins.trim();
  }

  /** The revision after the operations applied so far, including the open batch. */
  public long revision() {
    return contents.writer.revision();
  }

  /** Grows by the bytes of the index that a change copies; earlier views keep the originals. */
  public long copiedIndexBytes() {
    return contents.index.replacedBytes();
  }

  // ---- Apply thread: leases.

  /**
   * Adds a lease.
   *
   * @throws MvccException LEASE_EXISTS; LEASE_NOT_FOUND for id 0, which means "no lease"
   */
  public void grantLease(long id, long ttlSeconds) {
    leaseWriter().grant(id, ttlSeconds);
  }

  /**
   * Removes a lease and deletes its keys in unsigned byte order, all in one revision. If it has no
   * keys, the revision does not change.
   *
   * @throws MvccException LEASE_NOT_FOUND
   */
  public ApplyResult revokeLease(long id) {
    return contents.writer.deleteAll(id, leaseWriter().revoke(id));
  }

  /** Stores the remaining TTL of a lease; 0 removes it. Throws as {@link #revokeLease} does. */
  public void checkpointLease(long id, long remainingTtlSeconds) {
    leaseWriter().checkpoint(id, remainingTtlSeconds);
  }

  /** Sets the {@link LeaseTable#stamp} of a lease that exists; 0 removes it. */
  public void stampLease(long id, long stamp) {
    leaseWriter().stamp(id, stamp);
  }

  /** Sets the {@link LeaseTable#date} of a lease that exists; 0 removes it. */
  public void dateLease(long id, long date) {
    leaseWriter().date(id, date);
  }

  private LeaseWriter leaseWriter() {
    checkInBatch();
    return new LeaseWriter(contents.leases, batch, contents.hash);
  }

  /** The leases, including the open batch; only for the apply thread. */
  public LeaseTable leases() {
    return contents.leases;
  }

  // ---- Apply thread: compaction.

  /**
   * Compacts the history below a revision. Reads below it fail once the batch is committed; {@link
   * #compactStep} removes the versions.
   *
   * @throws MvccException COMPACTED if the store is already compacted at or above this revision;
   *     FUTURE_REVISION
   */
  public void compact(long revision) {
    checkInBatch();
    Compactor.check(revision, contents.writer);
    compactions.marked(scheduledCompactRevision(), finishedCompactRevision(), revision);
    contents.writer.compactRevision(revision);
    Meta.putScheduled(batch, revision);
    contents.hash.compaction(revision);
  }

  /**
   * Jumps to a higher revision without changing a key, and compacts the history below it. The
   * result is that of etcd's {@code --bump-revision} with {@code --mark-compacted}.
   */
  public void raiseRevision(long revision) {
    checkInBatch();
    if (revision <= revision()) {
      throw new IllegalArgumentException(revision + " is not above the revision " + revision());
    }
    byte[] key = RevisionKey.of(revision, 0, false);
    batch.put(Space.KEY, key, new byte[0]);
    RevisionBump.note(batch, key);
    contents.compactor.keepRecordAt(revision);
    contents.writer.jumpTo(revision);
    compact(revision);
  }

  /**
   * Starts hashing the history before the first {@link #compactStep} of a compaction removes
   * anything.
   *
   * @param background runs a long read soon, or returns false if it will not
   */
  public void hashBeforeRemoval(Predicate<Runnable> background) {
    compactions.begin(view, this::snapshot, background);
  }

  /**
   * Removes a bounded number of compacted versions. Only between batches. Resumes after a crash.
   *
   * @param maxWork the limit for keys examined plus versions removed, where those in a long run
   *     count for less; at least 2
   * @return the work done; 0 when nothing is left to do
   */
  public int compactStep(int maxWork) {
    checkUsable();
    if (batchOpen) {
      throw new IllegalStateException("physical compaction must wait for the end of the batch");
    }
    contents.compactor.schedule(contents.writer.compactRevision());
    try {
      contents.pins.beforeRemoval(view);
      int work = contents.compactor.step(maxWork);
      if (work > 0) {
        publish(view.appliedIndex(), view.appliedTerm());
      }
      return work;
    } catch (MvccException e) {
      throw failed(e);
    }
  }

  /** Whether a small {@link #compactStep} would delay no write; if not, ask again shortly. */
  public boolean mayCompactNow() {
    return contents.backend.takesDeletions();
  }

  /** The compaction revision; -1 if never compacted. */
  public long scheduledCompactRevision() {
    return contents.writer.compactRevision();
  }

  /**
   * The compaction revision up to which all compacted versions have been removed; -1 if never
   * compacted.
   */
  public long finishedCompactRevision() {
    return contents.compactor.finished();
  }

  /** The number of versions that compaction has removed since the store was opened or replaced. */
  public long compactedVersions() {
    return contents.compactor.removed();
  }

  // ---- Apply thread: auxiliary records.

  /**
   * Stores an auxiliary record in the open batch. The state hash includes every space except META,
   * which may hold data of this member alone.
   */
  public void putAux(Space space, byte[] key, byte[] value) {
    checkInBatch();
    contents.changeAuxiliary(batch, space, key, Objects.requireNonNull(value));
  }

  /** Removes an auxiliary record in the open batch. */
  public void deleteAux(Space space, byte[] key) {
    checkInBatch();
    contents.changeAuxiliary(batch, space, key, null);
  }

  /** An auxiliary record, including the open batch; null if there is none. */
  public byte[] getAux(Space space, byte[] key) {
    return contents.auxiliary.get(space, key);
  }

  /** Visits the records of a small space in key order, including the open batch. */
  public void scanAux(Space space, Backend.Visitor visitor) {
    contents.auxiliary.scan(space, visitor);
  }

  // ---- Any thread.

  /** The state of the last committed batch. */
  public View view() {
    return view;
  }

  /** Index of the last applied log entry. */
  public long appliedIndex() {
    return view.appliedIndex();
  }

  /** Term of the last applied log entry. */
  public long appliedTerm() {
    return view.appliedTerm();
  }

  /** Makes everything up to the current applied index durable. Blocks; not for the apply thread. */
  public void flush() {
    durability.flush();
  }

  /**
   * Writes the key index of the current revision, so that the next start need not read the whole
   * history, and then flushes. The written index may be used only after this method has returned.
   * Blocks for a time proportional to the number of keys, while writes continue. Not for the apply
   * thread.
   *
   * @return the revision of the saved index
   * @throws IOException from the channel, or if the open batch is not published soon
   */
  public long saveIndex(WritableByteChannel out) throws IOException {
    return durability.saveIndex(out);
  }

  /** The applied index that is certain to survive a crash; the log must be kept after it. */
  public long flushedAppliedIndex() {
    return durability.flushedAppliedIndex();
  }

  /** Size in bytes of the files and of the records in memory that are not flushed yet. */
  public long sizeBytes() {
    return durability.withCurrentView(present -> present.backend().sizeBytes());
  }

  /** Statistics of the storage engine under its own names; empty if it has none. */
  public Map<String, Long> engineStatistics() {
    return durability.withCurrentView(present -> present.backend().statistics());
  }

  /** An estimate of the live part of {@link #sizeBytes}: what compaction has not removed. */
  public long sizeInUseBytes() {
    return durability.withCurrentView(
        present -> present.backend().sizeInUseBytes(present.versionCount()));
  }

  /**
   * Writes a consistent copy of the state into a directory that must not exist yet. {@link
   * StoredPosition#of} reads the copy's log position.
   */
  public void checkpoint(Path directory) {
    durability.runOnCurrentView(present -> present.backend().checkpoint(directory));
  }

  /**
   * Takes a snapshot of all spaces as of the last committed batch, for a long read while writes
   * continue. Close it soon: it keeps the engine from reclaiming space.
   */
  public BackendSnapshot snapshot() {
    return durability.withCurrentView(present -> present.backend().snapshot());
  }

  /** Reclaims the space of compacted versions, while reads and writes continue. May take long. */
  public void defragment() {
    durability.runOnCurrentView(present -> present.backend().defragment(present.versionCount()));
  }

  /** Like {@link #defragment}, but also if only a few versions were removed, which may be large. */
  public void defragmentFully() {
    durability.runOnCurrentView(present -> present.backend().defragment(0));
  }

  /**
   * Reclaims space after a finished compaction if that costs little compared with what it frees.
   * For a background thread; may take a moment.
   */
  public void giveBack() {
    durability.runOnCurrentView(present -> present.backend().giveBack());
  }

  /**
   * As {@link Backend#reclaimStep}: for a background thread, after {@link #giveBack} or a start.
   */
  public boolean reclaimStep() {
    byte[] deletedBelow = RevisionKey.of(view.compactRevision() + 1, 0, false);
    return durability.withCurrentView(present -> present.backend().reclaimStep(deletedBelow));
  }

  /**
   * Prepares for closing: running and later calls of {@link #defragment} and {@link #giveBack} end
   * soon, with CLOSED. Any thread; does not wait for them.
   */
  public void stopMerging() {
    view.backend().stopMerging();
  }

  /**
   * Closes the backends that {@link #install} replaced, each after its last reader has finished.
   * May take as long as the longest read.
   */
  public void closeRetired() {
    durability.closeRetired();
  }

  /** Flushes and closes the backend and all replaced backends. An open batch is lost. */
  @Override
  public void close() {
    durability.close(view.backend());
  }

  /** For tests. */
  StoreContents contents() {
    return contents;
  }

  private void checkInBatch() {
    checkUsable();
    if (!batchOpen) {
      throw new IllegalStateException("no batch is open");
    }
  }

  private void checkUsable() {
    if (failure != null) {
      throw new MvccException(
          failure.kind(), "the store failed earlier: " + failure.getMessage(), failure);
    }
  }

  private MvccException failed(MvccException cause) {
    failure = cause;
    return cause;
  }
}
