package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.api.wire.PiecewiseMessage;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.env.SystemEnvironment;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Responses for a client in the member's own JVM, which needs each of them in one piece. */
class PiecewiseSenderTest {
  private final long heap = Runtime.getRuntime().maxMemory();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final PiecewiseResponses shared =
      new PiecewiseResponses(
          background::add, SystemEnvironment.SYSTEM_CLOCK, Accounts.ofHeap(heap));

  @Test
  void aResponseWhoseRoomIsPromisedToOthersWaitsForThem() {
    assertEquals(PiecewiseResponses.Reservation.GRANTED, shared.reserve(heap / 32));
    Refusals target = start(heap - heap / 64);
    assertEquals(List.of(), target.statuses());

    target.cancelled().set(true); // a real attempt would fill the heap
    shared.release(heap / 32);
    runSteps();

    assertEquals(List.of(Status.OK), target.statuses());
  }

  @Test
  void aResponseThatExceedsTheHeapIsRefusedForGood() {
    assertEquals(PiecewiseResponses.Reservation.GRANTED, shared.reserve(heap / 32));

    assertTrue(refusalOf(2 * heap).getDescription().contains("does not fit into this JVM's heap"));
  }

  private Status refusalOf(long parsedBytes) {
    Refusals target = start(parsedBytes);
    assertEquals(1, target.statuses().size());
    return target.statuses().get(0);
  }

  private Refusals start(long parsedBytes) {
    Refusals target = new Refusals(new ArrayList<>(), new AtomicBoolean());
    Message message = new Message(parsedBytes / PiecewiseSender.ENTRY_BYTES);
    new PiecewiseSender(shared, new IdleCall(target.cancelled()), null, message, target).start();
    runSteps();
    return target;
  }

  private void runSteps() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  private record Message(long entries) implements PiecewiseMessage {
    @Override
    public long measure(long maxBytes) {
      return 1;
    }

    @Override
    public WireMessage next() {
      return new WireMessage.Encoded(null, new byte[1]);
    }

    @Override
    public void close() {}
  }

  private record Refusals(List<Status> statuses, AtomicBoolean cancelled)
      implements PiecewiseSender.Target {
    @Override
    public boolean begin(long size) {
      return true;
    }

    @Override
    public void sendWhole(WireMessage message) {}

    @Override
    public void finish() {
      statuses.add(Status.OK);
    }

    @Override
    public void fail(Status status) {
      statuses.add(status);
    }
  }

  private static final class IdleCall extends ServerCall<byte[], WireMessage> {
    private final AtomicBoolean cancelled;

    IdleCall(AtomicBoolean cancelled) {
      this.cancelled = cancelled;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(WireMessage message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return cancelled.get();
    }

    @Override
    public MethodDescriptor<byte[], WireMessage> getMethodDescriptor() {
      throw new UnsupportedOperationException();
    }
  }
}
