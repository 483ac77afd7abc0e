package dev.balsa.server.api.calls;

import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.function.UnaryOperator;

/**
 * Handles unary calls from the transport: reads one request, runs the checks of every call, then
 * the method.
 */
record UnaryHandler(
    CallPolicy policy,
    CallAuthorizer gate,
    CallMeter meter,
    int maxReceiveBytes,
    long quotaBytes,
    boolean servedByLearner,
    UnaryMethod method)
    implements ServerCallHandler<byte[], WireMessage>, RefusalListener {

  /** The same handler, with the same metrics and audit log, around a wrapped method. */
  UnaryHandler wrapped(UnaryOperator<UnaryMethod> wrapper) {
    return new UnaryHandler(
        policy, gate, meter, maxReceiveBytes, quotaBytes, servedByLearner, wrapper.apply(method));
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(
      ServerCall<byte[], WireMessage> call, Metadata headers) {
    // A second message is a client error, which is only seen if it is requested.
    call.request(2);
    return new Listener(new UnaryCall(call, headers, meter, quotaBytes), headers);
  }

  @Override
  public void refused(Metadata headers, Attributes connection, Status status) {
    if (meter.audit() != null) {
      String result = StatusNames.of(status.getCode());
      meter
          .audit()
          .refused(
              Credentials.of(headers, connection),
              ReplyLoop.clientOf(connection),
              result,
              meter.now());
    }
  }

  private void serve(byte[] request, Metadata headers, UnaryCall call) {
    if (request.length > maxReceiveBytes) {
      call.fail(StatusMapper.tooLargeToReceive(request.length, maxReceiveBytes));
      return;
    }
    EtcdError refusal = policy.check("unary", headers, servedByLearner);
    if (refusal != null) {
      call.fail(refusal);
    } else if (call.isClientBehind()) {
      call.afterClientCatchesUp(() -> serveWithCurrentToken(request, call));
    } else {
      serveWithCurrentToken(request, call);
    }
  }

  private void serveWithCurrentToken(byte[] request, UnaryCall call) {
    if (!gate.isAuthDisabled() && gate.isBehind(call.credentials())) {
      gate.afterCatchUp(
          call,
          () -> {
            call.noteUser();
            method.serveOrFail(request, call);
          });
    } else {
      method.serveOrFail(request, call);
    }
  }

  private final class Listener extends ServerCall.Listener<byte[]> {
    private final UnaryCall call;
    private final Metadata headers;
    private byte[] request;

    Listener(UnaryCall call, Metadata headers) {
      this.call = call;
      this.headers = headers;
    }

    @Override
    public void onMessage(byte[] message) {
      meter.received(message.length);
      if (request != null) {
        call.fail(Status.INTERNAL.withDescription("Too many requests"));
      }
      request = message;
    }

    @Override
    public void onHalfClose() {
      if (call.isEnded()) {
        return;
      } else if (request == null) {
        call.fail(Status.INTERNAL.withDescription("Half-closed without a request"));
        return;
      }
      byte[] message = request;
      request = null;
      call.requestReceived(message);
      long since = call.startWork();
      try {
        if (call.isLoggable()) {
          serve(message, headers, call);
        } else {
          call.fail(StatusMapper.NOT_LOGGABLE);
        }
      } finally {
        call.stopWork(since);
      }
    }

    @Override
    public void onComplete() {
      call.completed();
    }

    @Override
    public void onCancel() {
      call.completed();
      Deadline deadline = Context.current().getDeadline();
      boolean late = deadline != null && deadline.isExpired();
      call.cancelled(late ? Status.Code.DEADLINE_EXCEEDED : Status.Code.CANCELLED);
    }
  }
}
