package dev.balsa.mvcc;

import dev.balsa.mvcc.OpResult.DeleteResult;
import dev.balsa.mvcc.OpResult.PutResult;
import dev.balsa.mvcc.OpResult.RangeResult;
import dev.balsa.mvcc.OpResult.TxnResult;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of an operation whose reads have not run: its ranges, and the previous versions that
 * it asks for. It holds no keys or values, however many those return, and a member where no client
 * waits just drops it. {@link View#read(DeferredResult)} runs the reads. Immutable.
 */
public final class DeferredResult {

  private final OpResult outline;

  /** By the part of the outline that they fill; null if there are none. */
  private final IdentityHashMap<OpResult, RangeRead> reads;

  DeferredResult(OpResult outline, IdentityHashMap<OpResult, RangeRead> reads) {
    this.outline = outline;
    this.reads = reads;
  }

  /** Evaluates the conditions of an operation that only reads, and checks its ranges. */
  static DeferredResult of(Op op, RangeReader state) {
    IdentityHashMap<OpResult, RangeRead> reads = new IdentityHashMap<>(2);
    if (op instanceof Op.Range range) {
      return new DeferredResult(outline(range, state, reads), reads);
    }
    if (!(op instanceof Op.Txn txn) || !txn.isReadOnly()) {
      throw new IllegalArgumentException("the transaction is not read-only");
    }
    List<Boolean> path = new CompareEvaluator(state).pathOf(txn);
    new TxnCheck(state, null).check(txn, path);
    List<OpResult> results = new ArrayList<>();
    for (Op range : path.get(0) ? txn.success() : txn.failure()) {
      results.add(outline((Op.Range) range, state, reads));
    }
    return new DeferredResult(
        new TxnResult(path.get(0), results, state.revision()), reads.isEmpty() ? null : reads);
  }

  private static OpResult outline(
      Op.Range range, RangeReader state, IdentityHashMap<OpResult, RangeRead> reads) {
    OpResult part = new RangeResult(List.of(), false, 0, state.revision());
    reads.put(part, state.plan(range));
    return part;
  }

  /** The result without what the reads return: it has no versions, and ranges have no count. */
  public OpResult outline() {
    return outline;
  }

  /** Whether the outline lacks anything. */
  public boolean hasReads() {
    return reads != null;
  }

  /** The read for a part of the outline; null if it has none. */
  RangeRead readOf(OpResult part) {
    return reads == null ? null : reads.get(part);
  }

  /** All reads, in any order. */
  Iterable<RangeRead> reads() {
    return (reads == null ? Map.<OpResult, RangeRead>of() : reads).values();
  }

  /** The oldest revision that must not be removed before the reads are done. */
  long oldestRevision() {
    long oldest = Long.MAX_VALUE;
    for (RangeRead read : reads()) {
      oldest = Math.min(oldest, read.oldestRevision());
    }
    return oldest;
  }

  /** The complete result; null if its versions take more than about this much memory. */
  OpResult load(RangeReader state, long maxBytes) {
    return reads == null ? outline : load(outline, state, new long[] {maxBytes});
  }

  private OpResult load(OpResult part, RangeReader state, long[] room) {
    if (part instanceof TxnResult txn) {
      List<OpResult> results = new ArrayList<>(txn.results().size());
      for (OpResult inner : txn.results()) {
        OpResult loaded = load(inner, state, room);
        if (loaded == null) {
          return null;
        }
        results.add(loaded);
      }
      return new TxnResult(txn.succeeded(), results, txn.revision());
    }
    RangeRead read = readOf(part);
    if (read == null) {
      return part;
    }
    RangeResult found = room[0] > 0 ? state.range(read, part.revision(), room[0]) : null;
    if (found == null) {
      return null;
    }
    for (KeyValue kv : found.kvs()) {
      room[0] -= RangeCursor.VERSION_BYTES + kv.wire().length;
    }
    return switch (part) {
      case PutResult _ ->
          new PutResult(found.kvs().isEmpty() ? null : found.kvs().get(0), part.revision());
      case DeleteResult delete -> new DeleteResult(delete.deleted(), found.kvs(), part.revision());
      case RangeResult _, TxnResult _ -> found;
    };
  }
}
