package dev.balsa.jepsen.requests;

import static dev.balsa.jepsen.requests.Messages.header;
import static dev.balsa.jepsen.requests.RequestRules.refuseIf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.CompactionResponse;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.LeaseRevokeResponse;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.ResponseOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Executes one request of the KV or Lease service on the model, by etcd's rules. */
final class Execution {
  private final StoreModel model;

  /** The revision before the request, which its comparisons see. */
  private final long before;

  private Execution(StoreModel model) {
    this.model = model;
    before = model.revision();
  }

  /** Changes the model, and returns the answer that a member must give. */
  static Answer of(StoreModel model, Call call) {
    try {
      if (call.method().equals(KVGrpc.getRangeStreamMethod())) {
        RequestRules.checkStream((RangeRequest) call.request());
      }
      return new Answer(Status.OK, List.of(new Execution(model).run(call.request())));
    } catch (StatusRuntimeException refusal) {
      return new Answer(refusal.getStatus(), List.of());
    }
  }

  private Message run(Message request) {
    if (request instanceof RangeRequest range) {
      RequestRules.check(range);
      checkState(range);
      return range(range);
    } else if (request instanceof PutRequest put) {
      RequestRules.check(put);
      checkLease(put);
      checkState(put);
      return put(put);
    } else if (request instanceof DeleteRangeRequest delete) {
      RequestRules.check(delete);
      return delete(delete);
    } else if (request instanceof TxnRequest txn) {
      RequestRules.check(txn);
      List<RequestOp> ops = chosen(txn).toList();
      ops.stream().filter(RequestOp::hasRequestPut).forEach(op -> checkState(op.getRequestPut()));
      ops.forEach(op -> checkState(op.getRequestRange()));
      return txn(txn).setHeader(header(model.revision())).build();
    } else if (request instanceof CompactionRequest compact) {
      refuseIf(compact.getRevision() <= model.compactRevision(), EtcdError.COMPACTED);
      refuseIf(compact.getRevision() > before, EtcdError.FUTURE_REV);
      model.compact(compact.getRevision());
      return CompactionResponse.newBuilder().setHeader(header(before)).build();
    }
    return lease(request);
  }

  private Message lease(Message request) {
    if (request instanceof LeaseGrantRequest grant) {
      refuseIf(model.leases().containsKey(grant.getID()), EtcdError.LEASE_EXIST);
      model.leases().put(grant.getID(), grant.getTTL());
      return LeaseGrantResponse.newBuilder()
          .setHeader(header(before))
          .setID(grant.getID())
          .setTTL(grant.getTTL())
          .build();
    }
    long id = ((LeaseRevokeRequest) request).getID();
    refuseIf(model.leases().remove(id) == null, EtcdError.LEASE_NOT_FOUND);
    model.keysOf(id).forEach(this::remove);
    return LeaseRevokeResponse.newBuilder().setHeader(header(model.revision())).build();
  }

  private void checkState(RangeRequest range) {
    long at = range.getRevision();
    refuseIf(at > before, EtcdError.FUTURE_REV);
    refuseIf(at > 0 && at < model.compactRevision(), EtcdError.COMPACTED);
  }

  private void checkState(PutRequest put) {
    boolean needsKey = put.getIgnoreValue() || put.getIgnoreLease();
    refuseIf(needsKey && model.get(put.getKey()).isEmpty(), EtcdError.KEY_NOT_FOUND);
    checkLease(put);
  }

  private void checkLease(PutRequest put) {
    refuseIf(
        put.getLease() != 0 && !model.leases().containsKey(put.getLease()),
        EtcdError.LEASE_NOT_FOUND);
  }

  private RangeResponse range(RangeRequest range) {
    long at = range.getRevision() > 0 ? range.getRevision() : model.revision();
    List<KeyValue> all = model.read(new Span(range.getKey(), range.getRangeEnd()), at);
    RangeResponse.Builder response =
        RangeResponse.newBuilder().setHeader(header(model.revision())).setCount(all.size());
    if (range.getCountOnly()) {
      return response.build();
    }
    long limit = range.getLimit() > 0 ? range.getLimit() : Integer.MAX_VALUE;
    // Without a sort order, etcd sorts by the target only what it has read for the limit.
    boolean readsAll = !RequestRules.hasDefaultOrder(range) || RequestRules.hasFilters(range);
    List<KeyValue> kvs =
        all.stream()
            .limit(readsAll ? all.size() : limit + 1)
            .filter(
                kv ->
                    within(
                            kv.getModRevision(),
                            range.getMinModRevision(),
                            range.getMaxModRevision())
                        && within(
                            kv.getCreateRevision(),
                            range.getMinCreateRevision(),
                            range.getMaxCreateRevision()))
            .sorted(order(range))
            .toList();
    // Releases of etcd and Balsa differ in whether a key without its value has its lease.
    kvs.stream()
        .limit(limit)
        .map(
            kv ->
                range.getKeysOnly()
                    ? kv.toBuilder().clearValue().setLease(Messages.ANY).build()
                    : kv)
        .forEach(response::addKvs);
    return response.setMore(kvs.size() > limit).build();
  }

  private static boolean within(long revision, long min, long max) {
    return (min == 0 || revision >= min) && (max == 0 || revision <= max);
  }

  private static Comparator<KeyValue> order(RangeRequest range) {
    Comparator<KeyValue> order =
        switch (range.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
          case VALUE -> Comparator.comparing(KeyValue::getValue, Span::compare);
          default -> Comparator.comparing(KeyValue::getKey, Span::compare);
        };
    return range.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order.reversed() : order;
  }

  private PutResponse put(PutRequest put) {
    Optional<KeyValue> found = model.get(put.getKey());
    KeyValue.Builder kv =
        found
            .map(KeyValue::toBuilder)
            .orElse(KeyValue.newBuilder().setKey(put.getKey()).setCreateRevision(before + 1));
    kv.setModRevision(before + 1).setVersion(kv.getVersion() + 1);
    kv.setValue(put.getIgnoreValue() ? kv.getValue() : Values.digest(put.getValue()));
    model.write(kv.setLease(put.getIgnoreLease() ? kv.getLease() : put.getLease()).build());
    PutResponse.Builder response = PutResponse.newBuilder().setHeader(header(before + 1));
    found.filter(old -> put.getPrevKv()).ifPresent(response::setPrevKv);
    return response.build();
  }

  private DeleteRangeResponse delete(DeleteRangeRequest delete) {
    List<KeyValue> gone = model.read(new Span(delete.getKey(), delete.getRangeEnd()));
    gone.forEach(kv -> remove(kv.getKey()));
    return DeleteRangeResponse.newBuilder()
        .setHeader(header(model.revision()))
        .setDeleted(gone.size())
        .addAllPrevKvs(delete.getPrevKv() ? gone : List.of())
        .build();
  }

  private void remove(ByteString key) {
    model.write(KeyValue.newBuilder().setKey(key).setModRevision(before + 1).build());
  }

  private TxnResponse.Builder txn(TxnRequest txn) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds(txn));
    for (RequestOp op : response.getSucceeded() ? txn.getSuccessList() : txn.getFailureList()) {
      ResponseOp.Builder result = response.addResponsesBuilder();
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> result.setResponseRange(range(op.getRequestRange()));
        case REQUEST_PUT -> result.setResponsePut(put(op.getRequestPut()));
        case REQUEST_DELETE_RANGE ->
            result.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        default -> result.setResponseTxn(txn(op.getRequestTxn()));
      }
    }
    return response;
  }

  /** The operations that will run, with those of nested transactions. */
  private Stream<RequestOp> chosen(TxnRequest txn) {
    return (holds(txn) ? txn.getSuccessList() : txn.getFailureList())
        .stream().flatMap(op -> op.hasRequestTxn() ? chosen(op.getRequestTxn()) : Stream.of(op));
  }

  private boolean holds(TxnRequest txn) {
    return txn.getCompareList().stream().allMatch(this::holds);
  }

  private boolean holds(Compare compare) {
    List<KeyValue> kvs = model.read(new Span(compare.getKey(), compare.getRangeEnd()), before);
    ByteString value = Values.digest(compare.getValue());
    return kvs.isEmpty()
        ? compare.getTarget() != Compare.CompareTarget.VALUE
            && holds(compare, value, KeyValue.getDefaultInstance())
        : kvs.stream().allMatch(kv -> holds(compare, value, kv));
  }

  private static boolean holds(Compare compare, ByteString value, KeyValue kv) {
    int sign =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(kv.getLease(), compare.getLease());
          default -> Span.compare(kv.getValue(), value);
        };
    return switch (compare.getResult()) {
      case EQUAL -> sign == 0;
      case GREATER -> sign > 0;
      case LESS -> sign < 0;
      default -> sign != 0;
    };
  }
}
