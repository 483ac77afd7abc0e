package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The event loops last as long as the client, whose class loader may be closed right after it. */
@Timeout(60)
class ClientEventLoopsTest {

  @Test
  void theClientConnectsAgainAfterItsEventLoopsHaveDied() throws Exception {
    CompletableFuture<EventExecutor> loop = new CompletableFuture<>();
    ScriptedServer server = new ScriptedServer(3_600);
    try (BalsaClient client = connect(server, loop)) {
      client.kv().get("connected").await();
      assertTrue(loop.get().parent().shutdownGracefully(0, 0, TimeUnit.SECONDS).await(30_000));
      assertFalse(client.kv().get("again").await().isPresent());
    } finally {
      server.close();
    }
  }

  @Test
  void theConnectionOfAnEventLoopThatDiedOfAFullHeapIsClosed() throws Exception {
    CompletableFuture<EventExecutor> loop = new CompletableFuture<>();
    ScriptedServer server = new ScriptedServer(3_600);
    try (BalsaClient client = connect(server, loop)) {
      client.kv().get("connected").await();
      loop.get()
          .execute(
              () -> {
                throw new UnloggableError();
              });
      assertTrue(server.disconnects.tryAcquire(30, TimeUnit.SECONDS));
      assertFalse(client.kv().get("again").await().isPresent());
    } finally {
      server.close();
    }
  }

  /** Ends an event loop as a full heap does: while Netty logs what a task has thrown. */
  private static final class UnloggableError extends Error {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new OutOfMemoryError("thrown by the test");
    }
  }

  /** Connects a client that tells on which event loop it gets its first response. */
  private static BalsaClient connect(ScriptedServer server, CompletableFuture<EventExecutor> loop) {
    Executor onTheLoop =
        callback -> {
          loop.complete(ThreadExecutorMap.currentExecutor());
          callback.run();
        };
    return BalsaClient.builder()
        .endpoints(server.endpoint())
        .requestTimeout(Duration.ofSeconds(30))
        .executor(onTheLoop)
        .build();
  }

  @Test
  void anEventLoopThatIsSlowToExitHasEndedWhenCloseReturns()
      throws IOException, InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    ScriptedServer server = new ScriptedServer(3_600);
    try {
      BalsaClient client = BalsaClient.connect(server.endpoint());
      client.kv().get("connected").await();
      Thread loop =
          Thread.getAllStackTraces().keySet().stream()
              .filter(each -> !before.contains(each))
              .filter(each -> each.getName().startsWith("balsa-client-io"))
              .findFirst()
              .orElseThrow();
      // A thread needs its own monitor to exit, and only Thread.join releases it here.
      synchronized (loop) {
        client.close();
        assertFalse(loop.isAlive());
      }
    } finally {
      server.close();
    }
  }
}
