package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls to a member that is down fail as usual, but tracers see none of them. */
@Timeout(60)
class ConnectGateTest {

  private final PeerEventLoops loops = new PeerEventLoops(PeerTls.NONE);
  private final int port = Ports.free();
  private final ManagedChannel channel =
      loops.open(URI.create("http://127.0.0.1:" + port), loops.messages(), 10_000);
  private final AtomicInteger traced = new AtomicInteger();
  private final CallOptions options =
      CallOptions.DEFAULT.withStreamTracerFactory(
          new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
              traced.incrementAndGet();
              return new ClientStreamTracer() {};
            }
          });

  @AfterEach
  void close() {
    channel.shutdownNow();
    loops.close();
  }

  private Status call(CallOptions with) {
    channel.resetConnectBackoff();
    try {
      ClientCalls.blockingUnaryCall(channel, PeerMethods.JOIN, with, new byte[0]);
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  @Test
  void callsFailWithTheReasonAndWithoutATraceUntilTheMemberReturns() throws Exception {
    for (int i = 0; i < 20; i++) {
      Status status = call(options);
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertTrue(OutageLog.reasonOf(status).startsWith("Connection refused"), status::toString);
    }
    assertEquals(0, traced.get());

    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Server server = NettyServerBuilder.forAddress(address).build().start();
    try {
      Eventually.value(
          "the server answers",
          () -> call(options).getCode(),
          code -> code == Status.Code.UNIMPLEMENTED);
      assertTrue(traced.get() > 0);
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void aCallToAFrozenMemberEndsAtItsDeadline() throws Exception {
    try (ServerSocket frozen = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      Status status = call(options.withDeadlineAfter(100, TimeUnit.MILLISECONDS));
      assertEquals(Status.Code.DEADLINE_EXCEEDED, status.getCode(), frozen::toString);
      assertEquals(0, traced.get());
    }
  }
}
