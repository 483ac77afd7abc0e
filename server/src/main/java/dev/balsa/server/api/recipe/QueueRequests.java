package dev.balsa.server.api.recipe;

import com.google.protobuf.ByteString;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;

/** The requests that change or read the queue of a lock or an election. */
public final class QueueRequests {
  private QueueRequests() {}

  /**
   * A transaction that deletes a key unless it is the first in its queue, where another call may
   * have been granted it.
   *
   * @param ownRevision a version that cannot have been granted, and is deleted anyway; 0 for none
   */
  static TxnRequest abandonment(
      byte[] prefix, ByteString key, long createRevision, long ownRevision) {
    TxnRequest delete = resignation(key, createRevision);
    Compare.Builder noneIsOlder =
        createdAt(ByteString.copyFrom(prefix), createRevision - 1).toBuilder()
            .setRangeEnd(ByteString.copyFrom(KeyRange.prefix(prefix).end()))
            .setResult(Compare.CompareResult.GREATER);
    TxnRequest unlessFirst =
        TxnRequest.newBuilder()
            .addCompare(noneIsOlder)
            .addFailure(RequestOp.newBuilder().setRequestTxn(delete))
            .build();
    // The usual case comes first, because the other one reads the whole queue.
    return ownRevision != 0
        ? delete.toBuilder()
            .setCompare(0, modifiedAt(key, ownRevision))
            .addFailure(RequestOp.newBuilder().setRequestTxn(unlessFirst))
            .build()
        : unlessFirst;
  }

  /** A transaction that deletes a key if it is still the one created at that revision. */
  public static TxnRequest resignation(ByteString key, long createRevision) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
        .build();
  }

  /**
   * A transaction that changes the value of a key if it is still the one created at that revision.
   *
   * @param leaseId the key's lease from now on; 0 to keep its lease
   */
  public static TxnRequest proclamation(
      ByteString key, long createRevision, ByteString value, long leaseId) {
    return TxnRequest.newBuilder()
        .addCompare(createdAt(key, createRevision))
        .addSuccess(
            leaseId == 0
                ? RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setIgnoreLease(true))
                    .build()
                : put(key, value, leaseId))
        .build();
  }

  /** The read that finds the owner of a name. */
  static Op.Range owner(byte[] prefix) {
    return new Op.Range(
        KeyRange.prefix(prefix),
        1,
        0,
        SortOrder.ASCEND,
        SortTarget.CREATE,
        false,
        false,
        0,
        0,
        0,
        0);
  }

  static Compare modifiedAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setModRevision(revision)
        .build();
  }

  static Compare createdAt(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  static RequestOp touch(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder().setKey(key).setIgnoreValue(true).setIgnoreLease(true))
        .build();
  }

  static RequestOp put(ByteString key, ByteString value, long leaseId) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(leaseId))
        .build();
  }
}
