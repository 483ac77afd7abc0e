package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import dev.balsa.api.WriteId;
import dev.balsa.api.WriteMethods;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.UnaryMethod;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterFeature;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.Optional;

/** {@code balsa.Writes}: tickets, and the writes that carry an ID; see {@link WriteMethods}. */
record WritesService(ApiContext context) {
  ServerServiceDefinition bind(
      MethodBinder binder, ServerServiceDefinition kv, ServerServiceDefinition leases) {
    return binder
        .service(WriteMethods.SERVICE_NAME)
        .unary("Ticket", this::ticket)
        .alias(kv, "Put", this::ifRecorded)
        .alias(kv, "DeleteRange", this::ifRecorded)
        .alias(kv, "Txn", this::ifRecorded)
        .alias(leases, "LeaseGrant", this::ifRecorded)
        .alias(leases, "LeaseRevoke", this::ifRecorded)
        .build();
  }

  private void ticket(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    context
        .authorizer()
        .authorizeAfterCatchUp(
            call,
            CallAuthorizer.KNOWN,
            () -> {
              Optional<WriteId> ticket =
                  recordsWrites() ? context.cluster().ticket() : Optional.empty();
              call.answer(BytesValue.of(ticket.map(WriteId::encode).orElse(ByteString.EMPTY)));
            });
  }

  /** A member that lags may not know yet that the cluster has the feature. */
  private UnaryMethod ifRecorded(UnaryMethod write) {
    UnaryMethod checked =
        (bytes, call) -> {
          if (recordsWrites()) {
            write.serve(bytes, call);
          } else {
            call.fail(EtcdError.WRITE_ID_EXPIRED);
          }
        };
    return (bytes, call) -> {
      if (recordsWrites()) {
        write.serve(bytes, call);
      } else {
        context
            .authorizer()
            .afterCatchUp(call, () -> call.continueOnLoop(() -> checked.serveOrFail(bytes, call)));
      }
    };
  }

  private boolean recordsWrites() {
    return context.cluster().has(ClusterFeature.EXACTLY_ONCE_WRITES)
        && !context.cluster().isEtcdLog();
  }
}
