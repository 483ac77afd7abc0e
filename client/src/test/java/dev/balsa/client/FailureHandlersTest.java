package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.client.FakeCluster.Fault;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The handler of a failure may block, so nothing else may share its task. In virtual time. */
class FailureHandlersTest {

  private final FakeCluster cluster = new FakeCluster(1);

  /** What the executor runs now; null outside it. */
  private Runnable running;

  private void execute(Runnable task) {
    cluster.time.in(
        0,
        () -> {
          running = task;
          task.run();
          running = null;
        });
  }

  @ParameterizedTest(name = "with a user: {0}")
  @ValueSource(booleans = {false, true})
  void duringAnOutageEachHandlerRunsInATaskOfItsOwn(boolean user) {
    cluster.members.get(0).suffer(Fault.FROZEN);
    BalsaClient.Builder builder = cluster.client(cluster.urls()).executor(this::execute);
    try (BalsaClient client = (user ? builder.user("ada", "secret") : builder).build()) {
      Duration ttl = Duration.ofMinutes(1);
      String value = "x".repeat(1 << 16); // so that most of the writes wait for room
      List<Reply<?>> replies = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        replies.add(client.kv().put("k", value, ttl));
        replies.add(client.kv().putIfAbsent("k" + i, value, ttl));
        replies.add(client.kv().putIfAbsent("k", "v"));
        replies.add(client.kv().put("k", "v"));
        replies.add(client.kv().get("k"));
        replies.add(client.kv().counter("c", ttl).incrementAndGet());
        replies.add(client.locks().acquire("lock", ttl));
        replies.add(client.maintenance().snapshot(OutputStream.nullOutputStream()));
      }
      Set<Runnable> tasks = new HashSet<>();
      for (Reply<?> each : replies) {
        var unused = each.whenComplete((result, failure) -> tasks.add(running));
      }
      cluster.time.pass(21_000);
      assertFalse(tasks.contains(null), "a handler ran outside the executor");
      assertEquals(replies.size(), tasks.size());
    }
  }
}
