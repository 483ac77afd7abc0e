package dev.balsa.client;

import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Converts between the client's value classes and etcd's protobuf messages. */
record ProtoConverter(KeyPrefix keys) {

  /**
   * etcd and Balsa 0.3.0 check conditions alone against a member's local state. A linearizable read
   * prevents that, and one of a condition's key needs no further permission.
   */
  TxnRequest request(Txn txn) {
    TxnRequest.Builder request = builder(txn);
    if (hasConditionsAlone(txn)) {
      RangeRequest.Builder read =
          RangeRequest.newBuilder().setKey(request.getCompare(0).getKey()).setCountOnly(true);
      request.addSuccess(RequestOp.newBuilder().setRequestRange(read));
    }
    return request.build();
  }

  /** Converts the response to the {@link #request} for this transaction. */
  Function<TxnResponse, TxnResult> resultOf(Txn txn) {
    return hasConditionsAlone(txn)
        ? response -> result(response.toBuilder().clearResponses().build())
        : this::result;
  }

  private static boolean hasConditionsAlone(Txn txn) {
    return !txn.conditions().isEmpty() && txn.failure().isEmpty() && txn.success().isEmpty();
  }

  private TxnRequest.Builder builder(Txn txn) {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    txn.conditions().forEach(each -> request.addCompare(keys.stored(each.request())));
    txn.success().forEach(each -> request.addSuccess(step(each)));
    txn.failure().forEach(each -> request.addFailure(step(each)));
    return request;
  }

  private RequestOp step(Op op) {
    RequestOp.Builder step = RequestOp.newBuilder();
    return switch (op) {
      case Get get -> step.setRequestRange(keys.stored(get.request())).build();
      case Put put -> step.setRequestPut(keys.stored(put.request())).build();
      case Delete delete -> step.setRequestDeleteRange(keys.stored(delete.request())).build();
      case Txn txn -> step.setRequestTxn(builder(txn)).build();
    };
  }

  GetResult result(RangeResponse response) {
    return new GetResult(
        Header.of(response.getHeader()),
        seen(response.getKvsList()),
        response.getMore(),
        response.getCount());
  }

  PutResult result(PutResponse response) {
    return new PutResult(
        Header.of(response.getHeader()),
        response.hasPrevKv() ? Optional.of(keys.seen(response.getPrevKv())) : Optional.empty());
  }

  DeleteResult result(DeleteRangeResponse response) {
    return new DeleteResult(
        Header.of(response.getHeader()), response.getDeleted(), seen(response.getPrevKvsList()));
  }

  private TxnResult result(TxnResponse response) {
    return new TxnResult(
        Header.of(response.getHeader()),
        response.getSucceeded(),
        response.getResponsesList().stream().map(this::result).toList());
  }

  private OpResult result(ResponseOp response) {
    return switch (response.getResponseCase()) {
      case RESPONSE_RANGE -> result(response.getResponseRange());
      case RESPONSE_PUT -> result(response.getResponsePut());
      case RESPONSE_DELETE_RANGE -> result(response.getResponseDeleteRange());
      case RESPONSE_TXN -> result(response.getResponseTxn());
      case RESPONSE_NOT_SET -> throw new IllegalStateException("empty response");
    };
  }

  private List<KeyValue> seen(List<dev.balsa.api.KeyValue> kvs) {
    return switch (kvs.size()) {
      case 0 -> List.of();
      case 1 -> List.of(keys.seen(kvs.get(0)));
      default -> kvs.stream().map(keys::seen).toList();
    };
  }
}
