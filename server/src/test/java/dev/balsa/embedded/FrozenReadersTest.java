package dev.balsa.embedded;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.UnreadResponseLimit;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The port of a breakable member leaves all calls to grpc-java, behind the member's gate. */
@Timeout(60)
class FrozenReadersTest {
  private static final RangeRequest GET = rangeOf("a").build();

  @AutoClose
  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder()
          .breakable()
          .listen()
          .flag("election-timeout", "100")
          .flag("heartbeat-interval", "10")
          .flag("balsa-memory-budget-bytes", String.valueOf(32 << 20))
          .flag("balsa-heap-share-bytes", String.valueOf(1 << 20))
          .start();

  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void theyLoseTheirRoomToAHealthyReaderOfABreakableMember() throws Exception {
    UnreadResponseLimit.Total unread = balsa.member(0).serving().orElseThrow().memory().unread();
    var unused = KVGrpc.newBlockingStub(connect()).put(putOf("a", "v".repeat(1_000_000)).build());
    while (unread.waitingCalls() == 0) {
      long before = unread.bytes();
      leaveUnread();
      Eventually.until(
          "the response is counted", () -> unread.bytes() > before || unread.waitingCalls() > 0);
    }

    Future<RangeResponse> healthy = KVGrpc.newFutureStub(connect()).range(GET);
    Eventually.until(
        "the healthy reader is served",
        () -> {
          balsa.faults().advanceClock(Duration.ofSeconds(10));
          return healthy.isDone();
        });
    assertEquals(1, healthy.get().getCount());
  }

  private void leaveUnread() {
    var call = connect().newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.sendMessage(GET);
    call.halfClose();
  }

  private ManagedChannel connect() {
    URI endpoint = URI.create(balsa.member(0).endpoint());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
            .usePlaintext()
            .flowControlWindow(65_535)
            .build();
    channels.add(channel);
    return channel;
  }
}
