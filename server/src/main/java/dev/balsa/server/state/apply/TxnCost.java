package dev.balsa.server.state.apply;

import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.Op;
import java.util.List;

/** The bytes that a request may add to the store, for the quota. */
public final class TxnCost {

  /** etcd's allowance for the metadata of a put. */
  static final int KEY_VALUE_OVERHEAD_BYTES = 256;

  /** etcd's cost of a lease. */
  public static final int LEASE_BYTES = 64;

  private TxnCost() {}

  /** Bytes that a put may add. */
  public static long of(Op.Put put) {
    return (long) KEY_VALUE_OVERHEAD_BYTES + put.key().length + put.valueLength();
  }

  private static long put(PutRequest put) {
    return (long) KEY_VALUE_OVERHEAD_BYTES + put.getKey().size() + put.getValue().size();
  }

  /**
   * Bytes that a transaction may add: those of the more expensive branch, including nested
   * transactions.
   */
  public static long puts(TxnRequest txn) {
    return Math.max(puts(txn.getSuccessList()), puts(txn.getFailureList()));
  }

  private static long puts(List<RequestOp> ops) {
    long sum = 0;
    for (RequestOp op : ops) {
      switch (op.getRequestCase()) {
        case REQUEST_PUT -> sum += put(op.getRequestPut());
        case REQUEST_TXN -> sum += puts(op.getRequestTxn());
        default -> {
          // adds nothing
        }
      }
    }
    return sum;
  }
}
