package dev.balsa.mvcc;

import dev.balsa.mvcc.OpResult.DeleteResult;
import dev.balsa.mvcc.OpResult.PutResult;
import dev.balsa.mvcc.OpResult.RangeResult;
import dev.balsa.mvcc.OpResult.TxnResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/**
 * The few numbers from which the result of an operation can be made again, given the operation and
 * the history.
 *
 * <p>The first is the revision after the operation. Then each part that was executed has one: four
 * times its value, plus its kind. A transaction at revision 9 that takes its first branch, puts a
 * key and deletes five has {@code 9, 4 * 1 + TXN, 4 * 1 + PUT, 4 * 5 + DELETE}.
 */
public final class ResultSummary {
  private static final int RANGE = 0;
  private static final int PUT = 1;
  private static final int DELETE = 2;
  private static final int TXN = 3;
  private static final long KINDS = 4;

  private final long[] numbers;
  private final IdentityHashMap<OpResult, RangeRead> reads = new IdentityHashMap<>(2);
  private final long allChanges;
  private final long revisionBefore;
  private int next = 1;
  private int changes;

  private ResultSummary(long[] numbers) {
    this.numbers = numbers;
    allChanges =
        Arrays.stream(numbers)
            .skip(1)
            .filter(each -> each % KINDS != TXN)
            .map(each -> each / KINDS)
            .sum();
    revisionBefore = allChanges == 0 ? numbers[0] : numbers[0] - 1;
  }

  /** The summary of a result or of its outline. */
  public static long[] of(OpResult result) {
    long[] numbers = new long[1 + countParts(result)];
    numbers[0] = result.revision();
    add(result, numbers, 1);
    return numbers;
  }

  private static int countParts(OpResult part) {
    int count = 1;
    if (part instanceof TxnResult txn) {
      for (OpResult inner : txn.results()) {
        count += countParts(inner);
      }
    }
    return count;
  }

  private static int add(OpResult part, long[] numbers, int at) {
    int end = at + 1;
    switch (part) {
      case TxnResult txn -> {
        numbers[at] = (txn.succeeded() ? KINDS : 0) + TXN;
        for (OpResult inner : txn.results()) {
          end = add(inner, numbers, end);
        }
      }
      case DeleteResult delete -> numbers[at] = KINDS * delete.deleted() + DELETE;
      case PutResult _ -> numbers[at] = KINDS + PUT;
      case RangeResult _ -> numbers[at] = RANGE;
    }
    return end;
  }

  /**
   * What {@link Store#applyDeferred} has returned for an operation; empty if the summary cannot be
   * that of this operation. The reads fail if their revisions have been removed since.
   */
  public static Optional<DeferredResult> expand(long[] summary, Op op) {
    ResultSummary reader = new ResultSummary(summary);
    OpResult outline = reader.part(op, false);
    return outline == null || reader.next != summary.length
        ? Optional.empty()
        : Optional.of(new DeferredResult(outline, reader.reads.isEmpty() ? null : reader.reads));
  }

  /** Follows the steps of {@link Writer}; null if the next number does not fit. */
  private OpResult part(Op op, boolean nested) {
    if (next == numbers.length) {
      return null;
    }
    long kind = numbers[next] % KINDS;
    long value = numbers[next++] / KINDS;
    return switch (op) {
      case Op.Txn txn when kind == TXN -> {
        List<OpResult> results = new ArrayList<>();
        for (Op inner : value == 1 ? txn.success() : txn.failure()) {
          results.add(part(inner, true));
        }
        yield results.contains(null)
            ? null
            : new TxnResult(value == 1, results, nested ? 0 : revision());
      }
      case Op.Put put when kind == PUT -> {
        RangeRead previous =
            put.prevKv() ? readNow(Op.Range.of(KeyRange.single(put.key()), 0)) : null;
        changes++;
        yield deferred(new PutResult(null, revision()), previous);
      }
      case Op.Delete delete when kind == DELETE -> {
        RangeRead previous =
            delete.prevKv() && value > 0 ? readNow(Op.Range.of(delete.range(), 0)) : null;
        changes += (int) value;
        yield deferred(new DeleteResult(value, List.of(), revision()), previous);
      }
      case Op.Range range when kind == RANGE && range.revision() <= revisionBefore -> {
        RangeRead read =
            range.revision() > 0
                ? new RangeRead(range, range.revision(), RangeRead.ALL)
                : readNow(range);
        yield deferred(new RangeResult(List.of(), false, 0, revision()), read);
      }
      case Op.Txn _, Op.Put _, Op.Delete _, Op.Range _ -> null;
    };
  }

  private long revision() {
    return changes == 0 ? revisionBefore : revisionBefore + 1;
  }

  private RangeRead readNow(Op.Range range) {
    return new RangeRead(
        range, revision(), changes == 0 || changes == allChanges ? RangeRead.ALL : changes);
  }

  private OpResult deferred(OpResult part, RangeRead read) {
    if (read != null) {
      reads.put(part, read);
    }
    return part;
  }
}
