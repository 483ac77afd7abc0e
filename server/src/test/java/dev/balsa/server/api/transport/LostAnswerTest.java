package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.api.calls.Accounts;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Responses that cannot be written, or whose client has gone. */
class LostAnswerTest {

  private static final int ANSWER_BYTES = 3 << 20;
  private static final int CALLS = 100;

  /** The handler's view of a call. */
  private record Seen(ServerCall<byte[], byte[]> call, BlockingQueue<String> events) {}

  /** Fails as if buffers were exhausted in the middle of a response. */
  private static final class NoMemory extends InputStream implements Drainable, KnownLength {
    @Override
    public int read() {
      return -1;
    }

    @Override
    public int available() {
      return ANSWER_BYTES;
    }

    @Override
    public int drainTo(OutputStream target) {
      throw new OutOfMemoryError("as if");
    }
  }

  /** Marshals bytes unchanged; null stands for a response that runs out of memory. */
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
          return value == null ? new NoMemory() : new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
          try {
            return stream.readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private static final MethodDescriptor<byte[], byte[]> METHOD =
      MethodDescriptor.newBuilder(BYTES, BYTES)
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test.Lost/Ask")
          .build();

  private final BlockingQueue<Seen> seen = new LinkedBlockingQueue<>();
  private final Server server = serve();
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress((InetSocketAddress) server.getListenSockets().get(0))
          .usePlaintext()
          .build();

  private Server serve() {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("test.Lost")
            .addMethod(
                METHOD,
                (call, headers) -> {
                  BlockingQueue<String> events = new LinkedBlockingQueue<>();
                  seen.add(new Seen(call, events));
                  return new ServerCall.Listener<byte[]>() {
                    @Override
                    public void onCancel() {
                      events.add("cancelled");
                    }
                  };
                })
            .build();
    PortRules rules =
        new PortRules(
            true,
            any -> true,
            null,
            null,
            new Connections(null, Accounts.ofHeap(1L << 30)),
            new FastMethodRegistry(List.of(service), Optional.empty(), 1 << 20),
            new SpareBuffers(0));
    try {
      return NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .protocolNegotiator(new PortNegotiator(rules))
          .directExecutor()
          .addService(service)
          .build()
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @Test
  void aResponseThatCannotBeAllocatedEndsItsCall() throws InterruptedException {
    var answer =
        ClientCalls.futureUnaryCall(channel.newCall(METHOD, CallOptions.DEFAULT), new byte[1]);
    ServerCall<byte[], byte[]> call = seen.take().call();
    call.sendHeaders(new Metadata());
    assertThrows(OutOfMemoryError.class, () -> call.sendMessage(null));
    var events =
        assertThrows(
            java.util.concurrent.ExecutionException.class, () -> answer.get(20, TimeUnit.SECONDS));
    Status status = ((StatusRuntimeException) events.getCause()).getStatus();
    // grpc-java handles a request that arrives in two parts, and reports the call as cancelled.
    assertTrue(
        Set.of(Status.Code.INTERNAL, Status.Code.CANCELLED).contains(status.getCode()),
        status::toString);
  }

  @Test
  void releasesResponsesOfCancelledCalls() throws InterruptedException {
    long before = 0;
    for (int i = 0; i < 2 * CALLS; i++) {
      ClientCall<byte[], byte[]> call = channel.newCall(METHOD, CallOptions.DEFAULT);
      var unused = ClientCalls.futureUnaryCall(call, new byte[1]);
      Seen received = seen.take();
      call.cancel("not needed any more", null);
      assertEquals("cancelled", received.events().poll(20, TimeUnit.SECONDS));
      received.call().sendHeaders(new Metadata());
      received.call().sendMessage(new byte[ANSWER_BYTES]);
      received.call().close(Status.OK, new Metadata());
      if (i == CALLS) {
        before = PlatformDependent.usedDirectMemory();
      }
    }
    long more = PlatformDependent.usedDirectMemory() - before;
    assertTrue(more < 10L * ANSWER_BYTES, more + " bytes more after " + CALLS + " answers");
  }
}
