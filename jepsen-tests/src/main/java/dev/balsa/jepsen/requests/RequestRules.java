package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** etcd's checks that need only the request; each throws etcd's error. */
final class RequestRules {
  static final int MAX_OPS = 128;

  private RequestRules() {}

  static void refuseIf(boolean refused, EtcdError error) {
    if (refused) {
      throw error.asException();
    }
  }

  static void check(RangeRequest range) {
    refuseIf(range.getKey().isEmpty(), EtcdError.EMPTY_KEY);
  }

  static void checkStream(RangeRequest range) {
    check(range);
    refuseIf(!hasDefaultOrder(range), EtcdError.RANGE_STREAM_SORT_ORDER);
    refuseIf(hasFilters(range), EtcdError.RANGE_STREAM_REVISION_FILTER);
  }

  static boolean hasDefaultOrder(RangeRequest range) {
    return range.getSortOrder() == RangeRequest.SortOrder.NONE
        || (range.getSortOrder() == RangeRequest.SortOrder.ASCEND
            && range.getSortTarget() == RangeRequest.SortTarget.KEY);
  }

  static boolean hasFilters(RangeRequest range) {
    return range.getMinModRevision() != 0
        || range.getMaxModRevision() != 0
        || range.getMinCreateRevision() != 0
        || range.getMaxCreateRevision() != 0;
  }

  static void check(PutRequest put) {
    refuseIf(put.getKey().isEmpty(), EtcdError.EMPTY_KEY);
    refuseIf(put.getIgnoreValue() && !put.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
    refuseIf(put.getIgnoreLease() && put.getLease() != 0, EtcdError.LEASE_PROVIDED);
  }

  static void check(DeleteRangeRequest delete) {
    refuseIf(delete.getKey().isEmpty(), EtcdError.EMPTY_KEY);
  }

  static void check(TxnRequest txn) {
    checkOps(txn, MAX_OPS);
    checkOverlaps(txn.getSuccessList(), new HashSet<>(), new ArrayList<>());
    checkOverlaps(txn.getFailureList(), new HashSet<>(), new ArrayList<>());
  }

  private static void checkOps(TxnRequest txn, int allowed) {
    int count =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    refuseIf(count > allowed, EtcdError.TOO_MANY_OPS);
    txn.getCompareList().forEach(each -> refuseIf(each.getKey().isEmpty(), EtcdError.EMPTY_KEY));
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : branch) {
        switch (op.getRequestCase()) {
          case REQUEST_RANGE -> check(op.getRequestRange());
          case REQUEST_PUT -> check(op.getRequestPut());
          case REQUEST_DELETE_RANGE -> check(op.getRequestDeleteRange());
          case REQUEST_TXN -> checkOps(op.getRequestTxn(), allowed - count);
          case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.asException();
        }
      }
    }
  }

  /** Collects the puts and deletes of a branch in etcd's order, which decides what it notices. */
  private static void checkOverlaps(List<RequestOp> ops, Set<ByteString> puts, List<Span> deletes) {
    for (RequestOp op : ops) {
      DeleteRangeRequest delete = op.getRequestDeleteRange();
      if (op.hasRequestDeleteRange() && !delete.getRangeEnd().equals(Span.ZERO)) {
        deletes.add(new Span(delete.getKey(), delete.getRangeEnd()));
      }
    }
    for (RequestOp op : ops) {
      Set<ByteString> nestedPuts = new HashSet<>();
      List<Span> nestedDeletes = new ArrayList<>();
      TxnRequest nested = op.getRequestTxn();
      for (List<RequestOp> branch : List.of(nested.getSuccessList(), nested.getFailureList())) {
        Set<ByteString> branchPuts = new HashSet<>();
        List<Span> branchDeletes = new ArrayList<>();
        checkOverlaps(branch, branchPuts, branchDeletes);
        nestedPuts.addAll(branchPuts);
        nestedDeletes.addAll(branchDeletes);
      }
      nestedPuts.forEach(key -> addPut(key, puts, deletes));
      deletes.addAll(nestedDeletes);
    }
    ops.stream()
        .filter(RequestOp::hasRequestPut)
        .forEach(op -> addPut(op.getRequestPut().getKey(), puts, deletes));
  }

  private static void addPut(ByteString key, Set<ByteString> puts, List<Span> deletes) {
    refuseIf(
        !puts.add(key) || deletes.stream().anyMatch(span -> span.contains(key)),
        EtcdError.DUPLICATE_KEY);
  }
}
