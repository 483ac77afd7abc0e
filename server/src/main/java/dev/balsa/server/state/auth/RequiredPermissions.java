package dev.balsa.server.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Checks the permissions for requests of the KV and Lease services. Returns null if the caller has
 * them, else etcd's error for the first missing one.
 *
 * <p>A transaction needs the permissions of everything inside it, in both branches and at every
 * depth, no matter which of them will run.
 *
 * @param keysOfLease the keys attached to a lease; none if the lease is unknown or does not exist
 * @param asEtcd whether to use etcd's rule for a range without keys, not the one for logs created
 *     by Balsa
 */
public record RequiredPermissions(
    AuthSnapshot now, Caller caller, LongFunction<List<byte[]>> keysOfLease, boolean asEtcd) {

  /** Checks a range request. */
  public EtcdError range(RangeRequest r) {
    return read(r.getKey(), r.getRangeEnd());
  }

  private EtcdError read(ByteString key, ByteString end) {
    return asEtcd ? now.mayRead(caller, key, end) : now.mayReadBounds(caller, key, end);
  }

  /**
   * Checks a put: it needs write permission for the key, read permission if it returns the previous
   * value, and write permission for all keys of the lease, because a user who attaches a key must
   * also be able to revoke the lease.
   */
  public EtcdError put(PutRequest r) {
    EtcdError refused = now.mayWrite(caller, r.getKey(), ByteString.EMPTY);
    if (refused == null && r.getLease() != 0) {
      refused = lease(r.getLease());
    }
    if (refused == null && r.getPrevKv()) {
      refused = now.mayRead(caller, r.getKey(), ByteString.EMPTY);
    }
    return refused;
  }

  /** Checks a delete request. */
  public EtcdError delete(DeleteRangeRequest r) {
    ByteString key = r.getKey();
    ByteString end = r.getRangeEnd();
    EtcdError refused =
        asEtcd ? now.mayWrite(caller, key, end) : now.mayWriteBounds(caller, key, end);
    return refused == null && r.getPrevKv() ? read(key, end) : refused;
  }

  /** Checks a transaction. */
  public EtcdError txn(TxnRequest r) {
    return txn(r, true, true);
  }

  /**
   * Checks a transaction, with some checks left out.
   *
   * @param nested whether to check nested transactions
   * @param wholePuts whether a put needs more than write permission for its key
   */
  public EtcdError txn(TxnRequest r, boolean nested, boolean wholePuts) {
    for (Compare compare : r.getCompareList()) {
      EtcdError refused = read(compare.getKey(), compare.getRangeEnd());
      if (refused != null) {
        return refused;
      }
    }
    EtcdError refused = branch(r.getSuccessList(), nested, wholePuts);
    return refused != null ? refused : branch(r.getFailureList(), nested, wholePuts);
  }

  private EtcdError branch(List<RequestOp> ops, boolean nested, boolean wholePuts) {
    for (RequestOp op : ops) {
      EtcdError refused =
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> range(op.getRequestRange());
            case REQUEST_PUT ->
                wholePuts
                    ? put(op.getRequestPut())
                    : now.mayWrite(caller, op.getRequestPut().getKey(), ByteString.EMPTY);
            case REQUEST_DELETE_RANGE -> delete(op.getRequestDeleteRange());
            case REQUEST_TXN -> nested ? txn(op.getRequestTxn(), true, wholePuts) : null;
            case REQUEST_NOT_SET -> null;
          };
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  /** Checks whether the caller may revoke or renew a lease, or attach a key to it. */
  public EtcdError lease(long leaseId) {
    return now.mayAdminister(caller) == null
        ? null
        : refusal(keysOfLease.apply(leaseId), now::mayWrite);
  }

  /** Checks whether the caller may read the keys of a lease. */
  public EtcdError keysReadable(List<byte[]> keys) {
    return now.mayAdminister(caller) == null ? null : refusal(keys, now::mayRead);
  }

  private interface KeyQuestion {
    EtcdError refusal(Caller caller, ByteString key, ByteString rangeEnd);
  }

  private EtcdError refusal(List<byte[]> keys, KeyQuestion question) {
    for (byte[] key : keys) {
      EtcdError refused =
          question.refusal(caller, UnsafeByteOperations.unsafeWrap(key), ByteString.EMPTY);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }
}
