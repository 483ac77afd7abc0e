package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.server.platform.logging.LogTap;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Under high load all calls are slow; logging each one would make them slower still. */
final class SlowCallsTest {
  private static final long LIMIT = 300_000_000L;

  private static boolean isFull(Runnable task) {
    return false;
  }

  /** A call with only a remote address. */
  private static final class AnonymousCall extends ServerCall<byte[], byte[]> {
    @Override
    public void request(int numMessages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(byte[] message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
      throw new IllegalStateException("nobody asks");
    }
  }

  private static void log(Predicate<Runnable> background) {
    byte[] request = CompactionRequest.newBuilder().setRevision(42).build().toByteArray();
    new SlowCalls(KVGrpc.getCompactMethod(), LIMIT, background)
        .log(new AnonymousCall(), LIMIT + 1, List.of(), request, request.length, 7);
  }

  @Test
  void theThreadThatEndsACallDoesNotFormatItsRequest() {
    List<Runnable> tasks = new ArrayList<>();
    try (LogTap written = new LogTap("dev.balsa.server.api.calls")) {
      log(tasks::add);
      assertEquals(List.of(), written.lines, "it is the member's own thread, and others wait");
      tasks.forEach(Runnable::run);
      assertTrue(written.lines.get(0).contains("revision:42"), written.lines::toString);
      log(SlowCallsTest::isFull);
      assertEquals(
          2, written.lines.size(), "told without the request where the background is full");
      assertFalse(written.lines.get(1).contains("revision:42"), written.lines::toString);
    }
  }

  @Test
  void samplesSlowCallsEverySecond() {
    SlowCalls slow = new SlowCalls(KVGrpc.getPutMethod(), LIMIT, SlowCallsTest::isFull);
    int logged = 0;
    for (int i = 0; i < 16_000; i++) {
      logged += slow.shouldLog(LIMIT + 1, 1_000 + i) ? 1 : 0;
    }
    assertEquals(100 + 159, logged);
    assertTrue(slow.shouldLog(LIMIT + 1, 2_000_000_000L), "a second later");
  }

  @Test
  void fastCallsAreNeitherLoggedNorCounted() {
    SlowCalls slow = new SlowCalls(KVGrpc.getPutMethod(), LIMIT, SlowCallsTest::isFull);
    for (int i = 0; i < 1_000; i++) {
      assertFalse(slow.shouldLog(LIMIT, i));
    }
    assertTrue(slow.shouldLog(LIMIT + 1, 1_001));
    assertFalse(
        new SlowCalls(KVGrpc.getPutMethod(), 0, SlowCallsTest::isFull).shouldLog(LIMIT + 1, 5),
        "switched off");
  }
}
