package dev.balsa.server.member.heap;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.View;
import java.util.List;

/**
 * The values that a transaction's puts keep ({@code ignore_value}). They are not in the log entry,
 * but each new version has a copy, and all of them go to the backend in one atomic write.
 */
final class KeptValues {

  /** A value is in its event, and in the batch, which doubles as it grows and is copied once. */
  private static final int COPIES = 5;

  private KeptValues() {}

  /** Whether an operation may keep more than one value; one is no larger than a request. */
  static boolean areMany(Op op) {
    return count(op) > 1;
  }

  private static int count(Op op) {
    if (op instanceof Op.Txn txn) {
      return Math.max(count(txn.success()), count(txn.failure()));
    }
    return op instanceof Op.Put put && put.ignoreValue() ? 1 : 0;
  }

  private static int count(List<Op> branch) {
    int sum = 0;
    for (int i = 0; i < branch.size(); i++) {
      sum += count(branch.get(i));
    }
    return sum;
  }

  /** The heap that they need while the operation is applied, not counted beyond a limit. */
  static long bytes(Op op, View view, long maxBytes) {
    long sum = 0;
    if (op instanceof Op.Txn txn) {
      sum = Math.max(bytes(txn.success(), view, maxBytes), bytes(txn.failure(), view, maxBytes));
    } else if (op instanceof Op.Put put && put.ignoreValue()) {
      for (KeyValue kv : view.range(Op.Range.of(KeyRange.single(put.key()), 0)).kvs()) {
        sum += (long) COPIES * kv.valueLength();
      }
    }
    return sum;
  }

  private static long bytes(List<Op> branch, View view, long maxBytes) {
    long sum = 0;
    for (int i = 0; i < branch.size() && sum <= maxBytes; i++) {
      sum += bytes(branch.get(i), view, maxBytes - sum);
    }
    return sum;
  }
}
