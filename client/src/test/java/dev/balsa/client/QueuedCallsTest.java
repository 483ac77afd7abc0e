package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.engine.call.Dispatcher;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What may happen to a request while it waits, in virtual time. */
class QueuedCallsTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private BalsaClient client;

  @AfterEach
  void close() {
    client.close();
  }

  private BalsaClient.Builder builder() {
    cluster.epoch = 7;
    return cluster.client(FakeCluster.URLS[0]);
  }

  private static Throwable failureOf(Reply<?> reply) {
    assertTrue(reply.isDone());
    return reply.handle((result, failure) -> failure).join();
  }

  private void runOutOfMemoryOnceIn(String method) {
    time.onClockRead =
        () -> {
          if (StackWalker.getInstance()
              .walk(
                  frames ->
                      frames.anyMatch(
                          each ->
                              each.getClassName().equals(Dispatcher.class.getName())
                                  && each.getMethodName().equals(method)))) {
            time.onClockRead = () -> {};
            throw new OutOfMemoryError("in " + method);
          }
        };
  }

  @Test
  void aWriteWhoseReplyTheCallerHasCompletedIsNotSent() {
    client = builder().build();
    client.kv().put("k", "given up").completeExceptionally(new TimeoutException());
    Reply<PutResult> next = client.kv().put("k", "wanted");
    time.pass(1_000);
    assertTrue(next.isDone());
    assertEquals(List.of("wanted"), cluster.stored);
  }

  @Test
  void aWriteWhoseReplyTheCallerHasCompletedIsNotRetried() {
    client = builder().build();
    Reply<PutResult> first = client.kv().put("k", "first");
    time.pass(100);
    assertTrue(first.isDone());
    cluster.unsent = Status.UNAVAILABLE;
    client.kv().put("k", "given up").completeExceptionally(new TimeoutException());
    time.pass(5_000);
    assertEquals(List.of("first"), cluster.stored);
  }

  @Test
  void onlySoManyGrantsWaitForAConnection() {
    client = builder().build();
    for (int i = 0; i < 10_000; i++) {
      assertFalse(client.leases().grant(Duration.ofSeconds(5)).isDone());
    }
    Throwable refused = failureOf(client.leases().grant(Duration.ofSeconds(5)));
    assertInstanceOf(RetryLaterException.class, refused);
    assertEquals("too many requests are waiting for a connection", refused.getMessage());
  }

  @Test
  void closingNamesTheLastFailureOfARequestThatWaitsForItsRetry() {
    client = builder().build();
    time.pass(1_510);
    cluster.unsent = Status.UNAVAILABLE;
    Reply<?> get = client.kv().get("k");
    time.pass(2);
    client.close();
    Throwable closed = assertInstanceOf(ClientClosedException.class, failureOf(get));
    assertInstanceOf(BalsaException.class, closed.getCause());
    assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(closed).getCode());
  }

  @Test
  void aLackOfMemoryAfterALoginIsNotReportedAsARefusal() {
    client = builder().user("root", "secret").build();
    runOutOfMemoryOnceIn("loginEnded");
    Reply<?> get = client.kv().get("k");
    time.pass(1_000);
    assertInstanceOf(UnavailableException.class, failureOf(get));
  }

  @Test
  void expiringWritesFreeTheirRoomDespiteALackOfMemory() {
    client = builder().build();
    for (int i = 0; i < 8; i++) { // each takes an eighth of all room
      runOutOfMemoryOnceIn("release");
      Reply<PutResult> put = client.kv().put("k", "v".repeat(1 << 17), Duration.ofSeconds(5));
      time.pass(100);
      assertTrue(put.isDone());
    }
    Reply<PutResult> next = client.kv().put("k", "next");
    time.pass(100);
    assertNotNull(next.getNow(null));
  }
}
