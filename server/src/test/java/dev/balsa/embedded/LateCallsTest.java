package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.server.api.transport.InProcessAddress;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A member may end at any moment of a call. */
class LateCallsTest {

  @Test
  void aCallThatStartsWhileItsServerEndsFailsAsUnavailable() throws IOException {
    InProcessAddress address = new InProcessAddress();
    // All on this thread: a server ends only when its earlier calls are over.
    Server server =
        InProcessServerBuilder.forAddress(address.transport()).directExecutor().build().start();
    ManagedChannel channel =
        InProcessTransport.channelTo(address).directExecutor().disableRetry().build();
    try {
      assertEquals(Status.Code.UNIMPLEMENTED, failure(channel, CallOptions.DEFAULT)); // connects
      CallOptions ending = CallOptions.DEFAULT.withStreamTracerFactory(beforeHeaders(server));
      assertEquals(Status.Code.UNAVAILABLE, failure(channel, ending));
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static Status.Code failure(ManagedChannel channel, CallOptions options) {
    RangeRequest request = RangeRequest.getDefaultInstance();
    return assertThrows(
            StatusRuntimeException.class,
            () -> ClientCalls.blockingUnaryCall(channel, KVGrpc.getRangeMethod(), options, request))
        .getStatus()
        .getCode();
  }

  /** Ends a server when the stream exists, but the server does not know of it yet. */
  private static ClientStreamTracer.Factory beforeHeaders(Server server) {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(
          ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void outboundHeaders() {
            server.shutdownNow();
          }
        };
      }
    };
  }
}
