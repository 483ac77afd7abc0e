package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** A member that stops closes its port first, and its connections when their calls have ended. */
  @Test
  void theEndOfAnOldConnectionDoesNotHideThatThePortIsClosed() throws Exception {
    CountDownLatch arrived = new CountDownLatch(1);
    var neverAnswers =
        ServerServiceDefinition.builder(PeerMethods.JOIN.getServiceName())
            .addMethod(
                PeerMethods.JOIN,
                ServerCalls.asyncUnaryCall((request, answer) -> arrived.countDown()))
            .build();
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Server server = NettyServerBuilder.forAddress(address).addService(neverAnswers).build().start();
    try {
      var open =
          ClientCalls.futureUnaryCall(
              channel.newCall(PeerMethods.JOIN, CallOptions.DEFAULT), new byte[0]);
      arrived.await();
      server.shutdown();
      Eventually.value(
          "the port is closed",
          () ->
              OutageLog.reasonOf(call(CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS))),
          reason -> reason.startsWith("Connection refused"));
      open.cancel(true);
      server.awaitTermination();

      var answer =
          ClientCalls.futureUnaryCall(channel.newCall(PeerMethods.JOIN, options), new byte[0]);
      Status status = Status.fromThrowable(assertThrows(ExecutionException.class, answer::get));
      assertTrue(OutageLog.reasonOf(status).startsWith("Connection refused"), status::toString);
      assertEquals(0, traced.get());
    } finally {
      server.shutdownNow();
    }
  }

  /** As Docker's port forwarding, a sidecar or a TCP balancer does for a stopped member. */
  @ParameterizedTest
  @CsvSource({
    "http, false, the connection was closed without an answer",
    "http, true, the connection was closed without an answer",
    "https, false, tls: connection closed during handshake",
    "https, true, tls: connection closed during handshake"
  })
  void callsLeaveNoTraceIfAProxyDropsTheirConnections(String scheme, boolean reset, String reason)
      throws Exception {
    ManagedChannel proxied =
        loops.open(URI.create(scheme + "://127.0.0.1:" + port), loops.messages(), 10_000);
    try (ServerSocket proxy = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      Status status = callOver(proxied, proxy, socket -> socket.setSoLinger(reset, 0));
      assertEquals(Status.Code.UNAVAILABLE, status.getCode());
      assertEquals(reason, OutageLog.reasonOf(status));
      assertEquals(0, traced.get());
    } finally {
      proxied.shutdownNow();
    }
  }

  @Test
  void aFailedTlsHandshakeKeepsItsReason() throws Exception {
    ManagedChannel secure =
        loops.open(URI.create("https://127.0.0.1:" + port), loops.messages(), 10_000);
    byte[] handshakeFailure = {21, 3, 3, 0, 2, 2, 40};
    try (ServerSocket member = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      Status status =
          callOver(
              secure,
              member,
              socket -> {
                socket.getOutputStream().write(handshakeFailure);
                socket.getInputStream().readAllBytes();
              });
      assertEquals("remote error: tls: handshake failure", OutageLog.reasonOf(status));
    } finally {
      secure.shutdownNow();
    }
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // they return the futures that have just ended
  void anErrorOfThisSideIsNotBlamedOnTheOther() {
    List<Throwable> causes = new ArrayList<>();
    EmbeddedChannel socket = new EmbeddedChannel(new ConnectObserver(true, causes::add));
    socket
        .connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .syncUninterruptibly();
    socket.pipeline().fireExceptionCaught(new IllegalStateException("no TLS engine"));
    assertThrows(IllegalStateException.class, socket::checkException);
    socket.close().syncUninterruptibly();
    assertEquals(Collections.singletonList(null), causes);
  }

  private interface Treatment {
    void applyTo(Socket socket) throws IOException;
  }

  /** Starts a call, and closes its connection once the caller has begun to speak. */
  private Status callOver(ManagedChannel to, ServerSocket listener, Treatment beforeClose)
      throws IOException {
    var answer = ClientCalls.futureUnaryCall(to.newCall(PeerMethods.JOIN, options), new byte[0]);
    listener.setSoTimeout(30_000); // the timeout of a test cannot interrupt accept
    try (Socket socket = listener.accept()) {
      assertTrue(socket.getInputStream().read(new byte[65_536]) > 0);
      beforeClose.applyTo(socket);
    }
    return Status.fromThrowable(assertThrows(ExecutionException.class, answer::get));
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
