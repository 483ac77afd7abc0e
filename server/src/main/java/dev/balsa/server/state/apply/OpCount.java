package dev.balsa.server.state.apply;

import dev.balsa.mvcc.OpResult;

/** The number of operations of each kind in a transaction, including nested ones. */
public record OpCount(int ranges, int puts, int deletes) {

  /** Counts the operations in a result. */
  public static OpCount of(OpResult result) {
    return switch (result) {
      case OpResult.RangeResult _ -> new OpCount(1, 0, 0);
      case OpResult.PutResult _ -> new OpCount(0, 1, 0);
      case OpResult.DeleteResult _ -> new OpCount(0, 0, 1);
      case OpResult.TxnResult txn -> {
        OpCount sum = new OpCount(0, 0, 0);
        for (OpResult each : txn.results()) {
          sum = sum.plus(of(each));
        }
        yield sum;
      }
    };
  }

  private OpCount plus(OpCount other) {
    return new OpCount(ranges + other.ranges, puts + other.puts, deletes + other.deletes);
  }
}
