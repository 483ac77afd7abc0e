package dev.balsa.server.api.services;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.balsa.api.PutRequest;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchRequest;
import dev.balsa.server.api.audit.AuditFilter;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** A call ends if there is no memory to send its response. */
class UnsentResponseTest {

  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  private static Status.Code outcomeOf(String method, MessageLite request) throws Exception {
    try (AuditedApi server = new AuditedApi(AuditFilter.WRITES, false)) {
      server.noMemory = true;
      return server.start(server.method(method), request.toByteArray()).get(30, SECONDS).getCode();
    }
  }

  @Test
  void aWriteEndsWithAnUnknownOutcome() throws Exception {
    assertEquals(
        Status.Code.INTERNAL, outcomeOf("Put", PutRequest.newBuilder().setKey(KEY).build()));
  }

  @Test
  void aWatchEndsInsteadOfFallingSilent() throws Exception {
    WatchRequest watch =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();
    assertEquals(Status.Code.INTERNAL, outcomeOf("Watch", watch));
  }
}
