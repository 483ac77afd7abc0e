package dev.balsa.server.api.services;

import dev.balsa.mvcc.Compare;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.server.state.apply.KeptValues;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.apply.TxnCost;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Checks the usual transaction, which writes and has no nested ones, without the generated classes.
 * It only recognizes valid ones: {@link RequestChecks#txn} judges all others and names the fault.
 */
final class FlatTxn {

  /** The cost of a transaction that has another form or may have a fault. */
  static final long OTHER = -1;

  private FlatTxn() {}

  /**
   * The bytes that a transaction may add to the store, or {@link #OTHER}.
   *
   * @param maxOps how many compares, and how many operations in each branch, it may have
   */
  static long cost(byte[] request, int maxOps) {
    OpDecoder in = new OpDecoder(request);
    Op.Txn txn;
    try {
      txn = in.txn();
    } catch (IOException e) {
      return OTHER; // the generated classes report the fault
    }
    int ops = Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (in.sorts()
        || KeptValues.areMany(txn)
        || ops > maxOps
        || (onlyReads(txn.success()) && onlyReads(txn.failure()))) {
      return OTHER;
    }
    for (Compare compare : txn.compares()) {
      if (!hasKey(compare.range())) {
        return OTHER;
      }
    }
    long success = cost(txn.success());
    long failure = cost(txn.failure());
    return success == OTHER || failure == OTHER ? OTHER : Math.max(success, failure);
  }

  private static long cost(List<Op> branch) {
    long sum = 0;
    for (Op op : branch) {
      boolean plain =
          switch (op) {
            case Op.Put put -> RequestChecks.put(put) == null;
            case Op.Range read -> hasKey(read.range());
            case Op.Delete delete -> hasKey(delete.range());
            case Op.Txn _ -> false;
          };
      if (!plain) {
        return OTHER;
      } else if (op instanceof Op.Put put) {
        sum += TxnCost.of(put);
      }
    }
    return branch.size() > 1 && mayChangeAKeyTwice(branch) ? OTHER : sum;
  }

  private static boolean onlyReads(List<Op> branch) {
    for (Op op : branch) {
      if (!(op instanceof Op.Range)) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasKey(KeyRange range) {
    return range.key().length > 0;
  }

  private static boolean mayChangeAKeyTwice(List<Op> branch) {
    byte[][] puts = new byte[branch.size()][];
    int count = 0;
    for (Op op : branch) {
      if (op instanceof Op.Put put) {
        puts[count++] = put.key();
      }
    }
    Arrays.sort(puts, 0, count, Arrays::compareUnsigned);
    for (int i = 1; i < count; i++) {
      if (Arrays.equals(puts[i - 1], puts[i])) {
        return true;
      }
    }
    for (Op op : branch) {
      if (op instanceof Op.Delete delete) {
        int at = Arrays.binarySearch(puts, 0, count, delete.range().key(), Arrays::compareUnsigned);
        int first = at >= 0 ? at : -at - 1;
        if (first < count && delete.range().contains(puts[first])) {
          return true;
        }
      }
    }
    return false;
  }
}
