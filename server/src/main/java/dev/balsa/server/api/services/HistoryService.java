package dev.balsa.server.api.services;

import com.google.protobuf.Int64Value;
import com.google.protobuf.Timestamp;
import dev.balsa.api.HistoryMethods;
import dev.balsa.api.ServerError;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.history.RevisionByTime;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;

/** {@code balsa.History}: converts between revisions and times; see {@link HistoryMethods}. */
final class HistoryService {

  private final ApiContext context;
  private final RevisionByTime revisionByTime;

  HistoryService(ApiContext context) {
    this.context = context;
    this.revisionByTime = new RevisionByTime(context.reads().times());
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(HistoryMethods.SERVICE_NAME)
        .unary("RevisionAt", this::revisionAt)
        .unary("TimeOf", this::timeOf)
        .build();
  }

  private void revisionAt(byte[] bytes, UnaryCall call) throws IOException {
    Timestamp requested = Timestamp.parseFrom(bytes);
    whenKnown(
        call,
        () -> {
          Instant moment = Instant.ofEpochSecond(requested.getSeconds(), requested.getNanos());
          return WireMessage.of(
              Int64Value.of(revisionByTime.revisionAt(moment, context.reads().view())));
        });
  }

  private void timeOf(byte[] bytes, UnaryCall call) throws IOException {
    long revision = Int64Value.parseFrom(bytes).getValue();
    whenKnown(
        call,
        () ->
            WireMessage.of(
                context
                    .reads()
                    .times()
                    .timeOf(revision)
                    .map(time -> Timestamp.newBuilder().setSeconds(time.getEpochSecond()).build())
                    .orElse(Timestamp.getDefaultInstance())));
  }

  /** Computes the response. */
  private interface Question {
    WireMessage answer();
  }

  /** Answers authenticated callers once this member has applied all acknowledged writes. */
  private void whenKnown(UnaryCall call, Question query) {
    context
        .authorizer()
        .authorize(
            call,
            CallAuthorizer.KNOWN,
            () -> context.authorizer().afterCatchUp(call, () -> inBackground(call, query)));
  }

  /**
   * Answers in the background: if the clock has gone back, up to a hundred thousand marks are
   * searched.
   */
  private void inBackground(UnaryCall call, Question query) {
    if (!context.background().execute(() -> answer(call, query))) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
    }
  }

  private static void answer(UnaryCall call, Question query) {
    try {
      call.answer(query.answer());
    } catch (StatusRuntimeException refusal) {
      call.fail(refusal.getStatus());
    } catch (DateTimeException e) {
      call.fail(
          io.grpc.Status.INVALID_ARGUMENT.withDescription(ServerError.prefixed("no such moment")));
    }
  }
}
