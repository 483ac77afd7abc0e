package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.calls.PiecewiseResponses;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients that stop in a response which is sent whole. A request in two frames is served by
 * grpc-java, and one in a single frame by the fast path.
 */
@Timeout(180)
class StalledReadersTest {
  private static final int VALUE_BYTES = 200_000;
  private static final int WINDOW_BYTES = 1_000;
  private static final RangeRequest GET = rangeOf("a").build();

  private final AtomicLong nowNanos = new AtomicLong();
  private final Clock clock =
      new Clock() {
        @Override
        public long nanoTime() {
          return nowNanos.get();
        }

        @Override
        public long wallMillis() {
          return 0;
        }
      };
  private final DirectReplica replica = new DirectReplica();

  /** Two responses, and a third one from the reserve. */
  private final MemoryAccount memory = Accounts.forUnread(VALUE_BYTES * 21 / 10);

  private final ApiServices api =
      new ApiServices(
          replica.api(), ApiSettings.DEFAULT, new Metrics(), clock, CallObservers.NONE, memory);
  private final List<FrameClient> clients = new ArrayList<>();
  private Server server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    server = SmallPort.start(new Connections(null, memory), api, api.services(), null);
    channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().get(0)).usePlaintext().build();
    var unused = KVGrpc.newBlockingStub(channel).put(putOf("a", "v".repeat(VALUE_BYTES)).build());
  }

  @AfterEach
  void stop() throws IOException {
    for (FrameClient client : clients) {
      client.close();
    }
    channel.shutdownNow();
    server.shutdownNow();
    replica.close();
    Accounts.assertEmpties(memory);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theyLoseTheirRoomToAReadThatWaitsButASlowReaderDoesNot(boolean twoFrames) throws Exception {
    FrameClient slow = stopInResponse(twoFrames);
    FrameClient frozen = stopInResponse(twoFrames);
    stopInResponse(twoFrames);
    Future<RangeResponse> healthy = KVGrpc.newFutureStub(channel).range(GET);
    Eventually.value("a waiting call", () -> memory.unread().waitingCalls(), seen -> seen == 1);
    api.tick();

    nowNanos.addAndGet(PiecewiseResponses.STALL_NANOS - 1);
    api.tick();
    assertEquals(1, memory.unread().waitingCalls());
    slow.grant(1, WINDOW_BYTES);
    slow.receive(1, WINDOW_BYTES);
    nowNanos.incrementAndGet();
    api.tick();

    assertEquals(1, healthy.get().getCount());
    assertEquals(FrameClient.RESET, frozen.read().type());
    readsTheRest(slow);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneThatIsInNobodysWayCanGoOnLater(boolean twoFrames) throws Exception {
    FrameClient suspended = stopInResponse(twoFrames);
    for (int i = 0; i < 3; i++) {
      nowNanos.addAndGet(PiecewiseResponses.STALL_NANOS);
      api.tick();
    }

    readsTheRest(suspended);
  }

  private FrameClient stopInResponse(boolean twoFrames) throws Exception {
    FrameClient client =
        new FrameClient((InetSocketAddress) server.getListenSockets().get(0), WINDOW_BYTES);
    clients.add(client);
    client.head(1, "/etcdserverpb.KV/Range", "content-type", "application/grpc", "te", "trailers");
    client.message(1, twoFrames ? 0 : FrameClient.END_STREAM, GET);
    if (twoFrames) {
      client.send(FrameClient.DATA, FrameClient.END_STREAM, 1, new byte[0]);
    }
    client.receive(1, WINDOW_BYTES);
    client.ping();
    return client;
  }

  private static void readsTheRest(FrameClient client) throws Exception {
    client.grant(0, 2 * VALUE_BYTES);
    client.grant(1, 2 * VALUE_BYTES);
    assertEquals("0", client.endOf(1).get("grpc-status").toString());
  }
}
