package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link BalsaServer#close} in a cluster that manages its own membership. */
@Tag("extended")
class GracefulStopTest extends ServerCluster {

  private static final int WRITERS = 4;

  private final AtomicBoolean done = new AtomicBoolean();
  private final AtomicLong writes = new AtomicLong();

  private static CompletableFuture<Void> inThread(Runnable task) {
    return CompletableFuture.runAsync(task, run -> new Thread(run, "test").start());
  }

  private void writeAndRead(BalsaClient client, String key) {
    for (long count = 1; !done.get(); count++) {
      client.kv().put(key, "v").await();
      assertEquals(count, client.kv().get(key).await().orElseThrow().version());
      writes.incrementAndGet();
    }
  }

  @Test
  void allVotersAreReplacedAtOnceWithoutAFailedRequest() {
    flags.add("--balsa-ephemeral");
    startThree();
    start("d", 3);
    start("e", 4);
    start("f", 5);
    List.of("d", "e", "f").forEach(this::server);
    String[] endpoints = IntStream.range(0, 6).mapToObj(this::clientUrl).toArray(String[]::new);
    List<BalsaClient> clients = new ArrayList<>();
    try {
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        BalsaClient client = BalsaClient.connect(endpoints);
        String key = "writer" + i;
        clients.add(client);
        writers.add(inThread(() -> writeAndRead(client, key)));
      }
      Lease lease = clients.get(0).leases().grant(Duration.ofSeconds(60)).await();
      awaitMoreWrites(writers);
      List<BalsaServer> old = List.of(server("a"), server("b"), server("c"));
      old.stream().map(server -> inThread(server::close)).toList().forEach(CompletableFuture::join);
      awaitMoreWrites(writers);
      done.set(true);
      writers.forEach(CompletableFuture::join);

      awaitVoters("d", "e", "f");
      assertTrue(lease.isAlive());
      old.forEach(server -> assertFalse(server.wasRemoved(), "leaving is no failure"));
    } finally {
      done.set(true);
      clients.forEach(BalsaClient::close);
    }
  }

  private void awaitMoreWrites(List<CompletableFuture<Void>> writers) {
    long wanted = writes.get() + 50;
    Eventually.until(
        "more writes",
        () -> writes.get() >= wanted || writers.stream().anyMatch(CompletableFuture::isDone));
  }
}
