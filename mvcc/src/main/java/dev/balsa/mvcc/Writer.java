package dev.balsa.mvcc;

import dev.balsa.mvcc.OpResult.DeleteResult;
import dev.balsa.mvcc.OpResult.PutResult;
import dev.balsa.mvcc.OpResult.RangeResult;
import dev.balsa.mvcc.OpResult.TxnResult;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;

/**
 * Applies operations on the apply thread, which sees its own uncommitted changes. All changes of an
 * operation share the main revision {@code revision + 1} and have sub revisions from 0; only an
 * operation that changes something increments the revision. Every check that can reject an
 * operation runs before its first change.
 *
 * <p>Reads are only noted, with the number of changes before them: see {@link DeferredResult}.
 */
final class Writer implements ValueSource {

  private static final int DELETION_OVERHEAD_BYTES = 256;
  private static final int DELETION_COPIES = 5;

  private final KeyIndex index;
  private final StoredValues values;
  private final LeaseTable leases;
  private final StateHash hash;
  private final PendingValues pending = new PendingValues();

  private final byte[] putKey = new byte[RevisionKey.BYTES];
  private final byte[] tombstoneKey = new byte[RevisionKey.TOMBSTONE_BYTES];

  private Batch batch;
  private long revision;
  private long compactRevision;

  /**
   * The next sub revision of the running operation, which equals the number of its changes so far.
   */
  private int changes;

  private List<Event> events = new ArrayList<>();

  /** The reads of the running operation; null while there are none. */
  private IdentityHashMap<OpResult, RangeRead> reads;

  Writer(
      KeyIndex index,
      StoredValues values,
      LeaseTable leases,
      StateHash hash,
      long revision,
      long compactRevision) {
    this.index = index;
    this.values = values;
    this.leases = leases;
    this.hash = hash;
    this.revision = revision;
    this.compactRevision = compactRevision;
  }

  long revision() {
    return revision;
  }

  void jumpTo(long higher) {
    revision = higher;
  }

  long compactRevision() {
    return compactRevision;
  }

  void compactRevision(long newMark) {
    compactRevision = newMark;
  }

  /**
   * Whether the running operation has already changed something; if it then fails, the state is
   * inconsistent.
   */
  boolean isHalfway() {
    return changes > 0;
  }

  void beginBatch(Batch target) {
    batch = target;
  }

  void endBatch() {
    pending.clear();
    batch = null;
  }

  DeferredApply apply(Op op) {
    reads = null;
    OpResult outline = run(op);
    if (reads != null && changes > 0) {
      // Whole revisions are faster to read.
      reads.replaceAll(
          (part, read) ->
              read.changes() == changes
                  ? new RangeRead(read.op(), read.at(), RangeRead.ALL)
                  : read);
    }
    return new DeferredApply(new DeferredResult(outline, reads), finish());
  }

  /** The same with the results of the reads. */
  ApplyResult applyAndRead(Op op) {
    DeferredApply applied = apply(op);
    return new ApplyResult(
        applied.result().load(now(), Long.MAX_VALUE), revision, applied.events());
  }

  /** Deletes the keys of a revoked lease, all in one revision. */
  ApplyResult deleteAll(long leaseId, List<byte[]> keys) {
    keys.forEach(this::delete);
    index.attachments().detachAll(leaseId);
    List<Event> deletions = finish();
    return new ApplyResult(null, revision, deletions);
  }

  /**
   * The heap that deleting keys of this total length needs until its batch is written. Each key is
   * in a list, in an event, and in the batch, which doubles as it grows and is copied once.
   */
  static long deletionBytes(long keys, long keyBytes) {
    return keys * DELETION_OVERHEAD_BYTES + keyBytes * DELETION_COPIES;
  }

  /** Ends the running operation and returns its events. */
  private List<Event> finish() {
    if (changes == 0) {
      return List.of();
    }
    revision++;
    changes = 0;
    List<Event> done = events;
    events = new ArrayList<>(1); // most operations change one key
    return done;
  }

  private OpResult run(Op op) {
    return switch (op) {
      case Op.Put put -> {
        TxnCheck.checkLease(put, leases);
        yield put(put);
      }
      case Op.Txn txn -> {
        RangeReader before = now();
        List<Boolean> path = new CompareEvaluator(before).pathOf(txn);
        new TxnCheck(before, leases).check(txn, path);
        yield txn(txn, path.iterator(), false);
      }
      case Op.Range range -> range(range);
      case Op.Delete delete -> delete(delete);
    };
  }

  private OpResult range(Op.Range range) {
    RangeRead read = range.revision() > 0 ? now().plan(range) : readNow(range);
    return deferred(new RangeResult(List.of(), false, 0, visibleRevision()), read);
  }

  /** A read of the state after the changes so far. */
  private RangeRead readNow(Op.Range range) {
    return new RangeRead(range, visibleRevision(), changes == 0 ? RangeRead.ALL : changes);
  }

  /**
   * @param read fills the part later; null for none
   */
  private OpResult deferred(OpResult part, RangeRead read) {
    if (read != null) {
      reads = reads == null ? new IdentityHashMap<>(2) : reads;
      reads.put(part, read);
    }
    return part;
  }

  /** A reader for the running operation, which sees its own changes. */
  private RangeReader now() {
    return new RangeReader(index.snapshot(), visibleRevision(), compactRevision, this);
  }

  private long visibleRevision() {
    return changes == 0 ? revision : revision + 1;
  }

  private TxnResult txn(Op.Txn txn, Iterator<Boolean> path, boolean nested) {
    boolean succeeded = path.next();
    List<Op> branch = succeeded ? txn.success() : txn.failure();
    List<OpResult> results = new ArrayList<>(branch.size());
    for (Op op : branch) {
      results.add(
          switch (op) {
            case Op.Range range -> range(range);
            case Op.Put put -> put(put);
            case Op.Delete delete -> delete(delete);
            case Op.Txn inner -> txn(inner, path, true);
          });
    }
    return new TxnResult(succeeded, results, nested ? 0 : visibleRevision());
  }

  private OpResult put(Op.Put op) {
    boolean keeps = op.ignoreValue() || op.ignoreLease();
    KeyValue before = keeps ? now().current(op.key()) : null;
    if (keeps && before == null) {
      throw TxnCheck.keyNotFound(op.key());
    }
    RangeRead prev = op.prevKv() ? readNow(Op.Range.of(KeyRange.single(op.key()), 0)) : null;
    boolean keepsValue = op.ignoreValue();
    long lease = op.ignoreLease() ? before.lease() : op.lease();

    long main = revision + 1;
    int sub = changes++;
    KeyHistory history = index.put(op.key(), main, sub);
    int last = history.last();
    KeyValue kv =
        KeyValue.of(
            op.key(),
            history.createRevision(last),
            main,
            history.version(last),
            keepsValue ? before.wire() : op.source(),
            keepsValue ? before.valueOffset() : op.valueOffset(),
            keepsValue ? before.valueLength() : op.valueLength(),
            lease);
    RevisionKey.write(putKey, main, sub);
    batch.put(Space.KEY, putKey, kv.wire());
    pending.add(main, sub, kv);
    values.written(sub, kv);
    hash.change(main, sub, kv.wire());
    leases.attach(op.key(), lease);
    events.add(new Event(Event.Type.PUT, kv, previous(history)));
    return deferred(new PutResult(null, main), prev);
  }

  /**
   * The revision of the version that the newest entry replaced; null if that entry created the key.
   */
  private static Revision previous(KeyHistory history) {
    int before = history.last() - 1;
    return before < 0 || history.isTombstone(before) ? null : history.revision(before);
  }

  private OpResult delete(Op.Delete op) {
    RangeRead prevs = op.prevKv() ? readNow(Op.Range.of(op.range(), 0)) : null;
    List<byte[]> keys = new ArrayList<>();
    index
        .snapshot()
        .ascend(
            op.range(),
            visibleRevision(),
            entry -> !entry.history().isLive() || keys.add(entry.key()));
    for (byte[] key : keys) {
      delete(key);
      leases.attach(key, 0); // afterwards, as readers of the lease expect
    }
    return deferred(
        new DeleteResult(keys.size(), List.of(), visibleRevision()), keys.isEmpty() ? null : prevs);
  }

  private void delete(byte[] key) {
    long main = revision + 1;
    int sub = changes++;
    Revision replaced = previous(index.tombstone(key, main, sub));
    RevisionKey.write(tombstoneKey, main, sub);
    batch.put(Space.KEY, tombstoneKey, tombstoneRecord(key));
    hash.change(main, sub, key);
    events.add(new Event(Event.Type.DELETE, Event.deleted(key, main), replaced));
  }

  private static byte[] tombstoneRecord(byte[] key) {
    byte[] record = new byte[ProtoEncoding.bytesSize(key.length)];
    ProtoEncoding.putBytes(record, 0, 1, key);
    return record;
  }

  @Override
  public KeyValue value(byte[] key, long main, int sub) {
    KeyValue kv = pending.isEmpty() ? null : pending.get(main, sub);
    return kv != null ? kv : values.value(key, main, sub);
  }
}
