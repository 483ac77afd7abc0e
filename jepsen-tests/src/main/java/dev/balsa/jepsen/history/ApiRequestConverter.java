package dev.balsa.jepsen.history;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.Compare.CompareResult;
import dev.balsa.api.Compare.CompareTarget;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseKeepAliveRequest;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.util.concurrent.TimeUnit;

/** Converts requests to messages of the API; {@link ApiResponseConverter} is the reverse. */
public final class ApiRequestConverter {
  private ApiRequestConverter() {}

  public static ByteString bytes(String octets) {
    return ByteString.copyFrom(ByteText.bytes(octets));
  }

  public record Call(MethodDescriptor<MessageLite, MessageLite> method, MessageLite message) {

    @SuppressWarnings("unchecked") // callers pass the message type that the method expects
    private static Call of(MethodDescriptor<?, ?> method, MessageLite.Builder message) {
      return new Call((MethodDescriptor<MessageLite, MessageLite>) method, message.build());
    }
  }

  public static Call call(Request request) {
    return switch (request) {
      case Request.Range range -> Call.of(KVGrpc.getRangeMethod(), message(range));
      case Request.Put put -> Call.of(KVGrpc.getPutMethod(), message(put));
      case Request.Delete delete -> Call.of(KVGrpc.getDeleteRangeMethod(), message(delete));
      case Request.Txn txn -> Call.of(KVGrpc.getTxnMethod(), message(txn));
      case Request.Compact(long revision) ->
          Call.of(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision));
      case Request.Grant(long id, long ttlSeconds) ->
          Call.of(
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds));
      case Request.Revoke(long id) ->
          Call.of(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(id));
      case Request.KeepAlive(long id) ->
          Call.of(
              LeaseGrpc.getLeaseKeepAliveMethod(), LeaseKeepAliveRequest.newBuilder().setID(id));
      case Request.TimeToLive(long id, boolean keys) ->
          Call.of(
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys));
    };
  }

  /**
   * Sends a request and waits for the answer.
   *
   * @throws io.grpc.StatusRuntimeException after an error or timeout
   */
  public static RecordedReply send(Channel channel, Request request, long timeoutMillis) {
    Call call = call(request);
    CallOptions callOptions =
        CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    return ApiResponseConverter.reply(
        ClientCalls.blockingUnaryCall(channel, call.method(), callOptions, call.message()));
  }

  private static RangeRequest.Builder message(Request.Range range) {
    return RangeRequest.newBuilder()
        .setKey(bytes(range.key()))
        .setRangeEnd(bytes(range.end()))
        .setRevision(range.revision())
        .setLimit(range.limit())
        .setSerializable(range.serializable())
        .setKeysOnly(range.keysOnly())
        .setCountOnly(range.countOnly());
  }

  private static PutRequest.Builder message(Request.Put put) {
    return PutRequest.newBuilder()
        .setKey(bytes(put.key()))
        .setValue(bytes(put.value()))
        .setLease(put.lease())
        .setPrevKv(put.prevKv());
  }

  private static DeleteRangeRequest.Builder message(Request.Delete delete) {
    return DeleteRangeRequest.newBuilder()
        .setKey(bytes(delete.key()))
        .setRangeEnd(bytes(delete.end()))
        .setPrevKv(delete.prevKv());
  }

  private static TxnRequest.Builder message(Request.Txn txn) {
    TxnRequest.Builder builder = TxnRequest.newBuilder();
    txn.compares().forEach(compare -> builder.addCompare(message(compare)));
    txn.success().forEach(request -> builder.addSuccess(operation(request)));
    txn.failure().forEach(request -> builder.addFailure(operation(request)));
    return builder;
  }

  private static RequestOp.Builder operation(Request request) {
    RequestOp.Builder builder = RequestOp.newBuilder();
    return switch (request) {
      case Request.Range range -> builder.setRequestRange(message(range));
      case Request.Put put -> builder.setRequestPut(message(put));
      case Request.Delete delete -> builder.setRequestDeleteRange(message(delete));
      case Request.Txn txn -> builder.setRequestTxn(message(txn));
      case Request.Compact _,
          Request.Grant _,
          Request.Revoke _,
          Request.KeepAlive _,
          Request.TimeToLive _ ->
          throw new IllegalArgumentException("not part of a transaction: " + request);
    };
  }

  private static dev.balsa.api.Compare.Builder message(TxnCondition compare) {
    dev.balsa.api.Compare.Builder builder =
        dev.balsa.api.Compare.newBuilder()
            .setKey(bytes(compare.key()))
            .setRangeEnd(bytes(compare.end()))
            .setResult(CompareResult.valueOf(compare.operator().name()));
    switch (compare.target()) {
      case VERSION -> builder.setTarget(CompareTarget.VERSION).setVersion(compare.number());
      case CREATE -> builder.setTarget(CompareTarget.CREATE).setCreateRevision(compare.number());
      case MOD -> builder.setTarget(CompareTarget.MOD).setModRevision(compare.number());
      case VALUE -> builder.setTarget(CompareTarget.VALUE).setValue(bytes(compare.value()));
      case LEASE -> builder.setTarget(CompareTarget.LEASE).setLease(compare.number());
    }
    return builder;
  }
}
