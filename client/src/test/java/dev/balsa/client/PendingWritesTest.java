package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import dev.balsa.programs.Eventually;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long {@code close()} waits, in virtual time. */
class PendingWritesTest {

  private final FakeCluster cluster = new FakeCluster(1);
  private final BalsaClient client = cluster.client(cluster.urls()).build();

  @Test
  void aWriteThatGetsNoAnswerDelaysClosingByASecond() {
    cluster.members.get(0).suffer(Fault.FROZEN);
    Reply<?> put = client.kv().put("k", "v");
    client.close();
    client.close();
    assertEquals(1_000, cluster.time.now());
    assertThrows(ClientClosedException.class, put::await);
  }

  @Test
  void readsGrantsAndCancelledWritesDoNotDelayClosing() {
    List<Reply<?>> replies =
        List.of(client.kv().get("k"), client.leases().grant(Duration.ofSeconds(5)));
    client.kv().put("k", "v").cancel(false);
    client.close();
    assertEquals(0, cluster.time.now());
    assertTrue(replies.stream().allMatch(Reply::isCompletedExceptionally));
  }

  @Test
  void aLoopOfWritesDelaysClosingByOneWrite() {
    cluster.quorumMillis = 10;
    writeForever();
    client.close();
    assertEquals(List.of("v"), cluster.stored);
  }

  @Test
  void aReplyThatTheApplicationCompletesAsynchronouslyIsNotKept() {
    PendingWrites writes = new PendingWrites(cluster.time);
    Reference<?> reply = addAndComplete(writes);
    try {
      Eventually.until(
          "the reply is collected",
          () -> {
            System.gc();
            return reply.get() == null;
          });
    } finally {
      Reference.reachabilityFence(writes);
    }
  }

  private static Reference<?> addAndComplete(PendingWrites writes) {
    Reply<String> reply = new Reply<>();
    writes.add(reply);
    return new WeakReference<>(reply.completeAsync(() -> "fallback", Runnable::run));
  }

  private void writeForever() {
    var unused = client.kv().put("k", "v").thenRun(this::writeForever);
  }
}
