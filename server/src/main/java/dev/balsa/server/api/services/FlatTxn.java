package dev.balsa.server.api.services;

import dev.balsa.mvcc.Compare;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.server.state.apply.KeptValues;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.apply.TxnCost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Checks the usual transaction, which writes and is nested at most twice, without the generated
 * classes. It only recognizes valid ones: {@link RequestChecks#txn} judges all others and names the
 * fault.
 */
final class FlatTxn {

  /** The cost of a transaction that has another form or may have a fault. */
  static final long OTHER = -1;

  /** As in a batch of conditional writes, each of which has a condition inside. */
  private static final int MAX_NESTING = 2;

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
    if (in.sorts()
        || KeptValues.areMany(txn)
        || (onlyReads(txn.success()) && onlyReads(txn.failure()))) {
      return OTHER;
    }
    List<Op> success = new ArrayList<>();
    List<Op> failure = new ArrayList<>();
    long cost = cost(txn, maxOps, MAX_NESTING, success, failure);
    return cost == OTHER || mayChangeAKeyTwice(success) || mayChangeAKeyTwice(failure)
        ? OTHER
        : cost;
  }

  /** Also collects the operations of each branch, at any depth. */
  private static long cost(
      Op.Txn txn, int maxOps, int nesting, List<Op> success, List<Op> failure) {
    int ops = Math.max(txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (ops > maxOps || nesting < 0) {
      return OTHER;
    }
    for (Compare compare : txn.compares()) {
      if (!hasKey(compare.range())) {
        return OTHER;
      }
    }
    long then = cost(txn.success(), maxOps - ops, nesting, success);
    long orElse = cost(txn.failure(), maxOps - ops, nesting, failure);
    return then == OTHER || orElse == OTHER ? OTHER : Math.max(then, orElse);
  }

  private static long cost(List<Op> branch, int maxNestedOps, int nesting, List<Op> all) {
    long sum = 0;
    for (Op op : branch) {
      long cost =
          switch (op) {
            case Op.Put put -> RequestChecks.put(put) == null ? TxnCost.of(put) : OTHER;
            case Op.Range read -> hasKey(read.range()) ? 0 : OTHER;
            case Op.Delete delete -> hasKey(delete.range()) ? 0 : OTHER;
            case Op.Txn nested -> cost(nested, maxNestedOps, nesting - 1, all, all);
          };
      if (cost == OTHER) {
        return OTHER;
      }
      sum += cost;
      all.add(op);
    }
    return sum;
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
    if (branch.size() < 2) {
      return false;
    }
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
