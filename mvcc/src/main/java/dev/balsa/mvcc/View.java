package dev.balsa.mvcc;

import dev.balsa.mvcc.MvccException.Kind;
import dev.balsa.mvcc.backend.Backend;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * An immutable view of the store as of one committed batch. Any number of threads can read it
 * without locks while the store changes. A view can be kept for any time, but versions that
 * compaction has removed since can no longer be read through it: a read of the current revision
 * (revision 0) is then answered from a newer view, and a read of an explicit revision fails with
 * COMPACTED. It never returns a wrong result. After {@link Store#install} has replaced the store's
 * contents, a view continues to read the replaced backend, and the newest view once that backend is
 * closed.
 */
public final class View {

  private final RangeReader reader;
  private final StoredValues values;
  private final RevisionPins pins;
  private final Attachments attachments;
  private final long attachmentChanges;
  private final HeapUsage heapUsage;
  private final Supplier<View> newest;
  private final CompactionHashes compactions;
  private final long versions;
  private final long appliedIndex;
  private final long appliedTerm;
  private final long stateHash;

  /** The state of the contents at the end of a batch. Apply thread. */
  View(
      StoreContents contents,
      Supplier<View> newest,
      CompactionHashes compactions,
      long appliedIndex,
      long appliedTerm) {
    this.reader =
        new RangeReader(
            contents.index.snapshot(),
            contents.writer.revision(),
            contents.writer.compactRevision(),
            contents.values);
    this.values = contents.values;
    this.pins = contents.pins;
    this.attachments = contents.index.attachments();
    this.attachmentChanges = attachments.changes();
    this.heapUsage = contents.leases.heapUsage();
    this.versions = contents.index.entries();
    this.newest = newest;
    this.compactions = compactions;
    this.appliedIndex = appliedIndex;
    this.appliedTerm = appliedTerm;
    this.stateHash = contents.hash.value();
  }

  /** A copy that never falls back to another view. */
  private View(View view, long compactRevision, StoredValues values) {
    this.reader = new RangeReader(view.index(), view.revision(), compactRevision, values);
    this.values = values;
    this.pins = view.pins;
    this.attachments = view.attachments;
    this.attachmentChanges = view.attachmentChanges;
    this.heapUsage = view.heapUsage;
    this.versions = view.versions;
    this.newest = () -> this;
    this.compactions = view.compactions;
    this.appliedIndex = view.appliedIndex;
    this.appliedTerm = view.appliedTerm;
    this.stateHash = view.stateHash;
  }

  /** This view for a reader that has pinned a revision. */
  View readableFrom(long revision) {
    return new View(this, Math.min(revision, compactRevision()), values);
  }

  /** This view with the versions of a snapshot of its backend. */
  View on(Backend snapshot) {
    return new View(this, compactRevision(), values.on(snapshot));
  }

  RangeReader reader() {
    return reader;
  }

  StoredValues values() {
    return values;
  }

  RevisionPins pins() {
    return pins;
  }

  /** The current revision; 1 for a store without any writes. */
  public long revision() {
    return reader.revision();
  }

  /** The oldest revision that can be read; -1 if never compacted. */
  public long compactRevision() {
    return reader.compactRevision();
  }

  IndexSnapshot index() {
    return reader.index();
  }

  /** The index of the last log entry in this view. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The term of the last log entry in this view. */
  public long appliedTerm() {
    return appliedTerm;
  }

  /**
   * A hash over everything applied so far; equal on all members at the same applied index, also
   * after restarts.
   */
  public long stateHash() {
    return stateHash;
  }

  /** The number of versions in the history, including deletions, that no compaction has removed. */
  public long versionCount() {
    return versions;
  }

  /** The number of existing keys. */
  public long keyCount() {
    return reader.index().liveKeys();
  }

  /**
   * Reads keys, all at once; {@link #read(Op)} is for results of any size.
   *
   * @throws MvccException COMPACTED, FUTURE_REVISION; CORRUPT or STORAGE when the backend fails
   */
  public OpResult.RangeResult range(Op.Range op) {
    return retrying(view -> view.reader.range(op));
  }

  /**
   * The versions of {@link #range}, up to the one that reaches about this size. Counts no keys.
   *
   * @throws MvccException as for {@link #range}
   */
  public List<KeyValue> firstVersions(Op.Range op, long maxBytes) {
    return retrying(
        view ->
            new RangeCursor(view.reader.plan(op), maxBytes)
                .versions(view.reader, Long.MAX_VALUE, maxBytes));
  }

  /**
   * Reads a list in wire format: the result of {@link #range} without an object for each key.
   *
   * @throws IllegalArgumentException if it is not a {@linkplain Op.Range#isPlainList plain list}
   * @throws MvccException as for {@link #range}
   */
  public EncodedRange list(Op.Range op) {
    if (!op.isPlainList()) {
      throw new IllegalArgumentException("not a plain list request: " + op);
    }
    return retrying(view -> view.list(view.reader.plan(op), view.revision(), Long.MAX_VALUE));
  }

  /** A plain list, or its start if it is longer than about this. */
  EncodedRange list(RangeRead read, long headerRevision, long maxBytes) {
    RangeCursor cursor = new RangeCursor(read, 0);
    ListParts page = cursor.list(this, Long.MAX_VALUE, new ListParts(maxBytes, true));
    return new EncodedRange(
        page.parts(),
        page.bytes(),
        cursor.keys(),
        cursor.more(),
        cursor.isDone() ? cursor.count(this) : 0,
        headerRevision,
        cursor.isDone() && !cursor.more() ? null : cursor.nextKey());
  }

  /**
   * Starts a range, or a transaction that contains only ranges, whose result may have any size.
   *
   * @throws IllegalArgumentException if the operation could write
   * @throws MvccException as for {@link #range}
   */
  public ResultReader read(Op op) {
    for (View view = this; ; view = newest.get()) {
      DeferredResult result = view.retrying(present -> DeferredResult.of(op, present.reader));
      PinnedRevision pin = view.pin(result.oldestRevision());
      if (!pin.lost) {
        return new ResultReader(result, pin);
      }
    }
  }

  /**
   * Starts the reads of an operation that has been applied and published. Call it before the next
   * {@link Store#compactStep}, which may remove what they need.
   */
  public ResultReader read(DeferredResult result) {
    return new ResultReader(result, pin(result.oldestRevision()));
  }

  /** Keeps the history from a revision on readable until the result is closed. */
  public PinnedRevision pin(long revision) {
    return newest.get().pins.add(revision, newest);
  }

  /** Reads from this view, or from a newer one if a compaction or a snapshot has overtaken it. */
  private <T> T retrying(Function<View, T> read) {
    View view = this;
    while (true) {
      try {
        return read.apply(view);
      } catch (MissingVersionException missing) {
        view = view.after(missing);
      } catch (MvccException e) {
        view = view.afterClosing(e);
      }
    }
  }

  /** The view to retry on if a compaction explains the missing version. */
  private View after(MissingVersionException missing) {
    View newer = newest.get();
    if (newer.compactRevision() <= compactRevision()) {
      throw missing.asCorruption();
    }
    return newer;
  }

  /**
   * The view to retry on if this view's backend was closed because {@link Store#install} replaced
   * it with a later state of the same history.
   */
  @SuppressWarnings("ReferenceEquality")
  View afterClosing(MvccException failure) {
    View newer = newest.get();
    if (failure.kind() != Kind.CLOSED || newer.backend() == backend()) {
      throw failure;
    }
    return newer;
  }

  /**
   * Writes the key index of this view so that it can be compared with another: equal indexes give
   * equal bytes. To save an index for the next start, use {@link Store#saveIndex}.
   */
  public void saveIndex(WritableByteChannel out) throws IOException {
    IndexImage.write(reader.index(), revision(), out);
  }

  /**
   * The keys attached to leases, in unsigned byte order: the current state, not that of this view.
   * A key attached or detached during the call may or may not be included.
   */
  public List<byte[]> attachedKeys() {
    List<byte[]> keys = new ArrayList<>();
    newest.get().index().ascendAttached((key, leaseId) -> keys.add(key));
    return keys;
  }

  /**
   * Passes the {@link #attachedKeys} to a function until it returns something other than null, and
   * returns that; null if it never does.
   */
  public <T> T findInAttachedKeys(Function<byte[], T> search) {
    AtomicReference<T> found = new AtomicReference<>();
    newest
        .get()
        .index()
        .ascendAttached(
            (key, leaseId) -> {
              found.set(search.apply(key));
              return found.get() == null;
            });
    return found.get();
  }

  /**
   * The keys attached to a lease, in unsigned byte order: the current state, not that of this view.
   */
  public List<byte[]> keysOfLease(long id) {
    return attachments.keysOf(id);
  }

  /**
   * The lease of a key, or 0, without reading its value. It may be newer than this view. Empty if
   * the key does not exist.
   */
  public OptionalLong leaseOf(byte[] key) {
    IndexEntry entry = index().find(key);
    if (entry == null || !entry.history().isLive()) {
      return OptionalLong.empty();
    }
    LeaseKeys lease = entry.lease();
    return OptionalLong.of(lease == null ? 0 : lease.leaseId);
  }

  /** The heap that the store took when this view was published. */
  public HeapUsage heapUsage() {
    return heapUsage;
  }

  /**
   * An estimate of the heap that deleting a range needs while it is applied.
   *
   * @param limitBytes counting stops once the result is above this
   */
  public long deletionHeapBytes(KeyRange range, long limitBytes) {
    return index().deletionBytes(range, revision(), limitBytes);
  }

  /** The same for revoking a lease: with its current keys, not those of this view. */
  public long revocationHeapBytes(long leaseId) {
    return attachments.revocationBytes(leaseId);
  }

  /** A test for views that include all changes of attachments up to now, also of the open batch. */
  Predicate<View> includesCurrentAttachments() {
    long seen = attachments.changes();
    return later -> later.attachments != attachments || later.attachmentChanges >= seen;
  }

  Backend backend() {
    return values.backend();
  }

  /**
   * Reads the changes of a range, oldest first, page by page: continue at {@link
   * HistoryPage#nextRevision()} until it exceeds {@code toRevision}. A page can be empty although
   * more follow, because the number of revisions examined per page is limited too.
   *
   * @param fromRevision the first main revision to return; at least the compaction revision
   * @param toRevision the last main revision to return; revisions above {@link #revision()} do not
   *     exist yet
   * @param maxRevisions the maximum number of main revisions with events in a page
   * @param maxBytes the page ends with the revision that reaches this size
   * @throws MvccException COMPACTED if part of the history may be gone
   */
  public HistoryPage history(
      KeyRange range, long fromRevision, long toRevision, int maxRevisions, int maxBytes) {
    return history(range, fromRevision, toRevision, maxRevisions, maxBytes, Long.MAX_VALUE);
  }

  /**
   * The same, but the page ends before a revision with several events whose {@link Event#heapBytes}
   * exceed a limit, even if it is the first. A {@link RevisionReader} can read that one.
   *
   * @throws MvccException COMPACTED if part of the history may be gone
   */
  public HistoryPage history(
      KeyRange range,
      long fromRevision,
      long toRevision,
      int maxRevisions,
      int maxBytes,
      long maxRevisionBytes) {
    long to = Math.min(toRevision, revision());
    if (fromRevision > to) {
      return new HistoryPage(List.of(), fromRevision);
    }
    checkHistoryFrom(fromRevision);
    HistoryReader history =
        new HistoryReader(
            reader.index(),
            values,
            range,
            fromRevision,
            to,
            maxRevisions,
            maxBytes,
            maxRevisionBytes);
    try {
      HistoryPage page = history.read();
      // Versions removed during the read were removed after a newer compaction was published.
      checkHistoryFrom(fromRevision);
      return page;
    } catch (MissingVersionException missing) {
      checkHistoryFrom(fromRevision);
      throw missing.asCorruption();
    } catch (MvccException e) {
      return afterClosing(e)
          .history(range, fromRevision, to, maxRevisions, maxBytes, maxRevisionBytes);
    }
  }

  private void checkHistoryFrom(long fromRevision) {
    long mark = Math.max(compactRevision(), newest.get().compactRevision());
    if (fromRevision < mark) {
      throw new MvccException(
          Kind.COMPACTED,
          "cannot read history from revision " + fromRevision + ": compacted up to " + mark);
    }
  }

  /** The version that an event replaced; null if there was none or it is compacted. */
  public KeyValue previous(Event event) {
    return event.revision() <= newest.get().compactRevision() ? null : previousUnlessRemoved(event);
  }

  /** Like {@link #previous}, but returns a compacted version as long as it is still stored. */
  public KeyValue previousUnlessRemoved(Event event) {
    long before = event.revision() - 1;
    if (event.isCreate()) {
      return null;
    }

    try {
      return previousFromStorage(event, before);
    } catch (MissingVersionException missing) {
      if (before < newest.get().compactRevision()) {
        return null;
      }
      throw missing.asCorruption();
    } catch (MvccException e) {
      return afterClosing(e).previousUnlessRemoved(event);
    }
  }

  private KeyValue previousFromStorage(Event event, long before) {
    byte[] key = event.kv().key();
    Revision at = event.previous();
    if (at != null && at.main() <= before) {
      return values.value(key, at.main(), (int) at.sub());
    }
    KeyHistory history = reader.index().get(key);
    int position = history == null ? -1 : history.visible(before);
    return position < 0 ? null : values.value(key, history.main(position), history.sub(position));
  }

  /**
   * etcd's hash of the history up to a revision. Reads the whole history.
   *
   * @param revision the last revision to include; 0 for the current one; a negative one includes
   *     nothing, as in etcd
   * @throws MvccException COMPACTED, FUTURE_REVISION
   */
  public HashKv hashKv(long revision) {
    View view = this;
    while (true) {
      long at = revision == 0 ? view.revision() : revision;
      if (at > 0) {
        view.reader.checkReadable(at);
      }
      View after;
      try {
        int hash =
            HistoryHash.now(view.reader.index(), view.compactRevision(), at).of(view.backend());
        after = newest.get();
        if (after.compactRevision() == view.compactRevision()) {
          return new HashKv(hash, view.compactRevision(), at, view.revision());
        }
      } catch (MvccException e) {
        after = view.afterClosing(e);
      }
      view = after;
    }
  }

  /**
   * The result of etcd's HashKV: {@link #hashKv}, or for a recently compacted revision the hash
   * that was taken before the compaction. Do not compare these hashes between members, because a
   * member that has restarted since no longer has them.
   *
   * @throws MvccException COMPACTED, FUTURE_REVISION
   */
  public HashKv rememberedHashKv(long revision) {
    HashKv remembered = compactions.at(revision, revision());
    return remembered == null ? hashKv(revision) : remembered;
  }

  /** A hash over everything stored on this member now, except the applied index and term. */
  public int hash() {
    View view = newest.get();
    while (true) {
      try {
        return HistoryHash.ofEverything(view.backend());
      } catch (MvccException e) {
        view = view.afterClosing(e);
      }
    }
  }
}
