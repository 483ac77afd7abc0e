package dev.balsa.server.api.services;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.Op;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.Objects;

/**
 * The checks that need only the request, in etcd's order, so that a request with several faults
 * gets the same error as from etcd. Each method returns null if there is no fault.
 */
final class RequestChecks {

  private RequestChecks() {}

  /**
   * Refuses bytes that do not parse as the given type; for messages whose fields are not needed.
   */
  static void verify(Parser<? extends MessageLite> type, byte[] bytes)
      throws InvalidProtocolBufferException {
    Objects.requireNonNull(type.parseFrom(bytes));
  }

  static EtcdError range(RangeRequest request) {
    if (request.getKey().isEmpty()) {
      return EtcdError.EMPTY_KEY;
    } else if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
        || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      return EtcdError.INVALID_SORT_OPTION;
    }
    return null;
  }

  /** Checks a range stream, which supports fewer options than a range. */
  static EtcdError rangeStream(RangeRequest request) {
    EtcdError error = range(request);
    if (error != null) {
      return error;
    } else if (hasOrderOfItsOwn(request)) {
      return EtcdError.RANGE_STREAM_SORT_ORDER;
    } else if (hasRevisionFilters(request)) {
      return EtcdError.RANGE_STREAM_REVISION_FILTER;
    }
    return null;
  }

  static EtcdError put(Op.Put put) {
    return put(
        put.key().length == 0,
        put.ignoreValue() && put.valueLength() > 0,
        put.ignoreLease() && put.lease() != 0);
  }

  private static EtcdError put(PutRequest put) {
    return put(
        put.getKey().isEmpty(),
        put.getIgnoreValue() && !put.getValue().isEmpty(),
        put.getIgnoreLease() && put.getLease() != 0);
  }

  private static EtcdError put(boolean keyMissing, boolean valueGiven, boolean leaseGiven) {
    if (keyMissing) {
      return EtcdError.EMPTY_KEY;
    } else if (valueGiven) {
      return EtcdError.VALUE_PROVIDED;
    }
    return leaseGiven ? EtcdError.LEASE_PROVIDED : null;
  }

  static EtcdError deleteRange(DeleteRangeRequest request) {
    return request.getKey().isEmpty() ? EtcdError.EMPTY_KEY : null;
  }

  /**
   * Checks a transaction including nested ones.
   *
   * @param maxOps how many operations it may have; nested transactions may have what remains of it
   */
  static EtcdError txn(TxnRequest request, int maxOps) {
    EtcdError error = operations(request, maxOps);
    if (error != null) {
      return error;
    }
    boolean conflict =
        TxnKeys.conflict(request.getSuccessList()) || TxnKeys.conflict(request.getFailureList());
    return conflict ? EtcdError.DUPLICATE_KEY : null;
  }

  private static EtcdError operations(TxnRequest request, int maxOps) {
    int ops =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (ops > maxOps) {
      return EtcdError.TOO_MANY_OPS;
    }
    for (Compare compare : request.getCompareList()) {
      if (compare.getKey().isEmpty()) {
        return EtcdError.EMPTY_KEY;
      }
    }
    EtcdError error = branch(request.getSuccessList(), maxOps - ops);
    return error != null ? error : branch(request.getFailureList(), maxOps - ops);
  }

  private static EtcdError branch(List<RequestOp> ops, int maxNestedOps) {
    for (RequestOp op : ops) {
      EtcdError error = operation(op, maxNestedOps);
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  private static EtcdError operation(RequestOp op, int maxNestedOps) {
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> range(op.getRequestRange());
      case REQUEST_PUT -> put(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> deleteRange(op.getRequestDeleteRange());
      case REQUEST_TXN -> operations(op.getRequestTxn(), maxNestedOps);
      case REQUEST_NOT_SET ->
          EtcdError.KEY_NOT_FOUND; // the same error as etcd, although it does not fit
    };
  }

  /**
   * Whether the client asks for another order than by key. A sort target without a sort order is
   * ignored, as in etcd.
   */
  private static boolean hasOrderOfItsOwn(RangeRequest request) {
    return switch (request.getSortOrder()) {
      case NONE -> false;
      case ASCEND -> request.getSortTarget() != RangeRequest.SortTarget.KEY;
      default -> true;
    };
  }

  private static boolean hasRevisionFilters(RangeRequest request) {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }
}
