package dev.balsa.server.state.apply;

import dev.balsa.mvcc.OpResult;

/** The number of operations of each kind in a transaction, including nested ones. */
public record OpCount(int ranges, int puts, int deletes) {

  /** Counts the operations in a result. */
  public static OpCount of(OpResult result) {
    if (result instanceof OpResult.RangeResult) {
      return new OpCount(1, 0, 0);
    } else if (result instanceof OpResult.PutResult) {
      return new OpCount(0, 1, 0);
    } else if (result instanceof OpResult.DeleteResult) {
      return new OpCount(0, 0, 1);
    }
    OpCount sum = new OpCount(0, 0, 0);
    for (OpResult each : ((OpResult.TxnResult) result).results()) {
      sum = sum.plus(of(each));
    }
    return sum;
  }

  private OpCount plus(OpCount other) {
    return new OpCount(ranges + other.ranges, puts + other.puts, deletes + other.deletes);
  }
}
