package dev.balsa.server.api.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.BackgroundQueue;
import dev.balsa.server.api.calls.UnsentMessages;
import dev.balsa.server.api.wire.MessageMarshallers;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

/** The order of the responses of a stream over the gateway, and the memory that they count as. */
class LocalCallTest {
  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final UnsentMessages.Shared unsent = Accounts.of(2 << 20).unsent();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final WireMessage large =
      WireMessage.of(
          WatchResponse.newBuilder().setCancelReason("x".repeat(Gateway.LARGE_BYTES)).build());
  private final List<String> written = new ArrayList<>();
  private int wakeUps;

  @Test
  void aStreamThatEndsBeforeItsResponsesAreConvertedLeavesNothingCounted() {
    LocalCall<byte[], WireMessage> call = watch();
    for (int i = 0; i < 3; i++) {
      call.sendMessage(large);
    }
    loop.runPendingTasks();
    assertTrue(unsent.usedBytes() > 3 * large.size());

    call.cancelled();
    runTasks();

    assertEquals(0, unsent.usedBytes());
  }

  @Test
  void aStreamWaitsForEachLargeResponseInsteadOfExceedingTheLimit() {
    LocalCall<byte[], WireMessage> call = watch();

    call.sendMessage(large);
    assertFalse(call.isReady());

    runTasks();
    assertTrue(call.isReady());
    assertEquals(1, wakeUps);
  }

  @Test
  void aSmallResponseDoesNotOvertakeALargeOneThatIsBeingConverted() {
    LocalCall<byte[], WireMessage> call = watch();

    call.sendMessage(large);
    call.sendMessage(WireMessage.of(WatchResponse.getDefaultInstance()));
    runTasks();

    assertEquals(List.of("large", "small"), written);
  }

  @Test
  void aStreamPausesWhileOthersFillThePoolAndThenResumes() {
    LocalCall<byte[], WireMessage> call = watch();
    while (call.isReady()) {
      call.sendMessage(large);
      call = watch();
    }
    assertTrue(unsent.usedBytes() < 5 << 18);
    runTasks();
    wakeUps = 0;

    timers.remove().run();

    assertEquals(1, wakeUps);
    assertTrue(call.isReady());
  }

  @Test
  void onlyAStreamWhoseClientTakesNothingIsResetForTheOthers() {
    Routes.Route route =
        new Routes.Route(null, null, WatchResponse.getDefaultInstance(), MethodType.BIDI_STREAMING);
    StreamBacklog backlog =
        new StreamBacklog(route, Attributes.EMPTY, () -> {}, () -> written.add("reset"));
    backlog.resetIfStalled();
    backlog.resetIfStalled();
    Runnable taken = backlog.writing(() -> {});
    backlog.resetIfStalled();
    taken.run();
    Runnable unused = backlog.writing(() -> {});
    backlog.resetIfStalled();
    assertEquals(List.of(), written);

    backlog.resetIfStalled();

    assertEquals(List.of("reset"), written);
  }

  private void runTasks() {
    loop.runPendingTasks();
    while (!background.isEmpty()) {
      background.remove().run();
      loop.runPendingTasks();
    }
  }

  private LocalCall<byte[], WireMessage> watch() {
    ServerMethodDefinition<byte[], WireMessage> method =
        ServerMethodDefinition.create(
            MessageMarshallers.raw(MethodType.BIDI_STREAMING, "etcdserverpb.Watch/Watch"),
            (served, headers) ->
                new ServerCall.Listener<byte[]>() {
                  @Override
                  public void onReady() {
                    wakeUps++;
                  }
                });
    Routes.Route route =
        new Routes.Route(
            method,
            WatchRequest.getDefaultInstance(),
            WatchResponse.getDefaultInstance(),
            MethodType.BIDI_STREAMING);
    Attributes connection =
        Attributes.newBuilder()
            .set(
                UnsentMessages.ATTRIBUTE,
                new UnsentMessages(unsent, (step, nanos) -> timers.add(step)))
            .build();
    LocalCall<byte[], WireMessage> call =
        new LocalCall<>(
            method,
            route,
            new BackgroundQueue(background::add, 1),
            new RecordedReply(loop.eventLoop(), connection, written));
    call.start(new Metadata(), List.of());
    wakeUps = 0;
    return call;
  }

  private record RecordedReply(
      ScheduledExecutorService executor, Attributes connection, List<String> written)
      implements GatewayReply {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void answer(int httpStatus, String json) {}

    @Override
    public void line(int httpStatus, String json) {
      written.add("small");
    }

    @Override
    public void part(byte[] json, boolean last, boolean isLine, Runnable sent) {
      if (last) {
        written.add("large");
      }
      sent.run();
    }

    @Override
    public void end() {}

    @Override
    public void abort() {}
  }
}
