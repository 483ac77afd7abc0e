package dev.balsa.server.api.services;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.CompactionResponse;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.StalenessBound;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.WriteId;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.OpResult;
import dev.balsa.mvcc.ResultReader;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.PermissionCheck;
import dev.balsa.server.api.calls.ReadPath;
import dev.balsa.server.api.calls.ServerStreamHandler;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StoreFreshness;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.KvResponses;
import dev.balsa.server.api.wire.Response;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.KeptValues;
import dev.balsa.server.state.apply.OpDecoder;
import dev.balsa.server.state.apply.RequestParser;
import dev.balsa.server.state.apply.TxnCost;
import dev.balsa.server.state.auth.Authority;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.prometheus.client.Histogram;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * {@code etcdserverpb.KV}.
 *
 * <p>The request bytes of a usual write go into the log unchanged. Reads are answered from a view:
 * short ones on the thread that received the view, long ones on the replica's background threads.
 */
final class KvService {

  private static final double NANOS_PER_SECOND = 1e9;

  private final ApiContext context;
  private final ReadPath reads;
  private final StoreFreshness freshness;
  private final Histogram.Child rangeSeconds;
  private final Histogram.Child failedRangeSeconds;

  KvService(ApiContext context) {
    this.context = context;
    this.rangeSeconds = context.metrics().server.rangeSeconds.labels("true");
    this.failedRangeSeconds = context.metrics().server.rangeSeconds.labels("false");
    this.reads = new ReadPath(context);
    this.freshness = new StoreFreshness(context.clock());
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(KVGrpc.SERVICE_NAME)
        .unaryOnLearners("Range", this::range)
        .unary("Put", this::put)
        .unary("DeleteRange", this::deleteRange)
        .unary("Txn", this::txn)
        .unary("Compact", this::compact)
        .stream(
            MethodType.SERVER_STREAMING, "RangeStream", new ServerStreamHandler(this::rangeStream))
        .build();
  }

  private void range(byte[] bytes, UnaryCall call) throws IOException {
    RangeRequest request =
        call.parsedRequest() instanceof RangeRequest built ? built : RangeRequest.parseFrom(bytes);
    EtcdError error = RequestChecks.range(request);
    if (!request.getSerializable() && !context.cluster().status().servesClients()) {
      error = EtcdError.NOT_SUPPORTED_FOR_LEARNER;
    }
    if (error != null) {
      call.fail(error);
      return;
    }
    Op.Range range = new OpDecoder(bytes).range();
    long boundNanos = StalenessBound.nanosOf(request);
    if (boundNanos > 0 && !request.getSerializable()) {
      boundedRange(boundNanos, request, range, call);
      return;
    }
    reads.run(
        request.getSerializable(),
        ReadPath.isShort(range),
        call,
        mayRead(request),
        (view, wholeBytes) -> answerRange(view, range, wholeBytes));
  }

  /** Answers from this member's store if that is current enough. */
  private void boundedRange(long boundNanos, RangeRequest request, Op.Range range, UnaryCall call) {
    long startNanos = context.clock().nanoTime();
    boolean fresh = freshness.isWithin(boundNanos);
    reads.run(
        fresh,
        ReadPath.isShort(range),
        call,
        mayRead(request),
        (view, wholeBytes) -> {
          if (!fresh) {
            freshness.confirmed(startNanos);
          }
          return answerRange(view, range, wholeBytes);
        });
  }

  private static Authority.AccessRule mayRead(RangeRequest request) {
    return (now, caller) -> now.mayRead(caller, request.getKey(), request.getRangeEnd());
  }

  /** Streams a range in pages, at the pace of the client. */
  private void rangeStream(byte[] bytes, StreamCall call, Consumer<Runnable> onReady)
      throws IOException {
    RangeRequest request = RangeRequest.parseFrom(bytes);
    EtcdError error = RequestChecks.rangeStream(request);
    if (error != null) {
      call.fail(error);
      return;
    }
    Op.Range range = new OpDecoder(bytes).range();
    reads.view(
        request.getSerializable(),
        call,
        view -> {
          BooleanSupplier permitted = context.authorizer().checkOf(call, mayRead(request));
          if (permitted.getAsBoolean()) {
            try {
              RangePages pages = new RangePages(context, view, range, call, permitted);
              onReady.accept(pages::proceed);
              pages.start();
            } catch (MvccException e) {
              call.end(StatusMapper.of(e));
            }
          }
        });
  }

  private Response answerRange(View view, Op.Range range, long wholeBytes) {
    long startNanos = context.clock().nanoTime();
    boolean success = false;
    try {
      Response response =
          range.range().isSingle() ? found(view, range) : read(view, range, wholeBytes);
      success = true;
      return response;
    } finally {
      context.metrics().mvcc.ranges.inc();
      double seconds = (context.clock().nanoTime() - startNanos) / NANOS_PER_SECOND;
      (success ? rangeSeconds : failedRangeSeconds).observe(seconds);
    }
  }

  private Response read(View view, Op op, long wholeBytes) {
    try (ResultReader reader = view.read(op)) {
      OpResult outline = reader.outline();
      if (outline instanceof OpResult.TxnResult txn) {
        context.metrics().mvcc.transaction(txn.results().size(), 0, 0);
      }
      return KvResponses.read(
          context.headers().at(outline.revision()),
          reader,
          wholeBytes,
          context.memory().plan().readBufferBytes());
    }
  }

  private WireMessage found(View view, Op.Range range) {
    OpResult.RangeResult result = view.range(range);
    return new KvResponses.Range(context.headers().at(result.revision()), result);
  }

  private void put(byte[] bytes, UnaryCall call) throws IOException {
    Op.Put put = new OpDecoder(bytes).put();
    if (WriteCall.hasRoom(context, CommandKind.PUT, TxnCost.of(put), call, this::put, bytes)
        && call.isValid(RequestChecks.put(put))) {
      WriteCall.propose(
          context, CommandKind.PUT, bytes, call, PermissionCheck.put(bytes), this::executed);
    }
  }

  private void deleteRange(byte[] bytes, UnaryCall call) throws IOException {
    DeleteRangeRequest request = DeleteRangeRequest.parseFrom(bytes);
    if (call.isValid(RequestChecks.deleteRange(request))) {
      WriteCall.propose(
          context,
          CommandKind.DELETE_RANGE,
          bytes,
          call,
          PermissionCheck.delete(request),
          this::executed);
    }
  }

  private void txn(byte[] bytes, UnaryCall call) throws IOException {
    long cost = FlatTxn.cost(bytes, context.settings().maxTxnOps());
    if (cost == FlatTxn.OTHER) {
      generalTxn(bytes, call);
    } else if (WriteCall.hasRoom(context, CommandKind.TXN, cost, call, this::txn, bytes)) {
      proposeTxn(bytes, call);
    }
  }

  private void proposeTxn(byte[] bytes, UnaryCall call) {
    WriteCall.propose(
        context, CommandKind.TXN, bytes, call, PermissionCheck.txn(bytes), this::executed);
  }

  private void generalTxn(byte[] bytes, UnaryCall call) throws IOException {
    TxnRequest request = RequestParser.parse(TxnRequest.parser(), bytes);
    EtcdError error = RequestChecks.txn(request, context.settings().maxTxnOps());
    if (!WriteCall.hasRoom(context, CommandKind.TXN, TxnCost.puts(request), call, this::txn, bytes)
        || !call.isValid(error)) {
      return;
    }
    // The original bytes may have unknown fields that are nested too deeply for other decoders.
    WriteId id = OpDecoder.writeIdIn(bytes);
    byte[] checked = (id == null ? request : id.addTo(request)).toByteArray();
    Op.Txn txn = (Op.Txn) OpDecoder.ofParsed(CommandKind.TXN, checked);
    if (isReadOnly(request)) {
      reads.run(
          isSerializable(request),
          ReadPath.isShort(txn),
          call,
          PermissionCheck.txn(request),
          (view, wholeBytes) -> read(view, txn, wholeBytes));
    } else if (KeptValues.areMany(txn)
        && !context.cluster().has(ClusterFeature.KEPT_VALUES_LIMIT)) {
      // Only this member measures the values, and it may lag.
      context
          .authorizer()
          .afterCatchUp(call, () -> call.continueOnLoop(() -> proposeTxn(checked, call)));
    } else {
      proposeTxn(checked, call);
    }
  }

  private void compact(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(CompactionRequest.parser(), bytes);
    WriteCall.propose(
        context,
        CommandKind.COMPACTION,
        bytes,
        call,
        CallAuthorizer.ROOT,
        outcome ->
            WireMessage.of(
                CompactionResponse.newBuilder().setHeader(context.headers().of(outcome)).build()));
  }

  private WireMessage executed(CommandOutcome outcome) {
    OpResult result = ((CommandOutcome.Executed) outcome).result();
    return KvResponses.of(context.headers().at(result.revision()), result);
  }

  private static boolean isReadOnly(TxnRequest request) {
    return request.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
        && request.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
  }

  /**
   * Whether the caller has asked for local state: there are ranges, and all are serializable. etcd
   * also answers from local state if there are none, which no caller has asked for.
   */
  private static boolean isSerializable(TxnRequest request) {
    return request.getSuccessCount() + request.getFailureCount() > 0
        && areSerializable(request.getSuccessList())
        && areSerializable(request.getFailureList());
  }

  private static boolean areSerializable(List<RequestOp> ops) {
    return ops.stream().allMatch(op -> op.getRequestRange().getSerializable());
  }
}
