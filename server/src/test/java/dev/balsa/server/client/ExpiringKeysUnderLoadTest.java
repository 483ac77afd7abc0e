package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Depth;
import dev.balsa.programs.cluster.Relay;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Very many puts with a time to live. {@code -Drefreshes=N} shortens the run. */
@Tag("extended")
class ExpiringKeysUnderLoadTest {

  private static final int KEYS = 1_000;
  private static final long REFRESHES =
      Long.getLong("refreshes", Depth.budget(300_000, 10_000_000));
  private static final int REFRESHES_PER_COMPACTION = 20_000;
  private static final int AT_ONCE = 200;
  private static final Duration MONTH = Duration.ofDays(30);

  private final SplittableRandom random = new SplittableRandom(Depth.seed(1));

  /** The heap is read after compactions, because the history takes what its retention says. */
  @ParameterizedTest(name = "random times to live: {0}")
  @ValueSource(booleans = {false, true})
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theHeapOfRefreshedKeysStaysWithinThreeTimesThatOfNewOnes(boolean randomTtls) {
    Supplier<Duration> ttl =
        () -> randomTtls ? Duration.ofSeconds(random.nextLong(3_600, MONTH.toSeconds())) : MONTH;
    List<String> keys =
        IntStream.range(0, KEYS)
            .mapToObj(i -> "token/" + new UUID(random.nextLong(), random.nextLong()))
            .toList();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().start();
        BalsaClient client = balsa.clientBuilder().requestTimeout(Duration.ofMinutes(1)).build()) {
      keys.forEach(key -> client.kv().put(key, "", ttl.get()).await());
      long alone = heapBytes(balsa);
      long most = 0;
      int mostLeases = 0;
      for (long done = AT_ONCE; done <= REFRESHES; done += AT_ONCE) {
        List<Reply<PutResult>> puts = new ArrayList<>();
        for (int i = 0; i < AT_ONCE; i++) {
          puts.add(client.kv().put(keys.get(random.nextInt(KEYS)), "", ttl.get()));
        }
        long revision = puts.stream().mapToLong(put -> put.await().revision()).max().orElseThrow();
        if (done % REFRESHES_PER_COMPACTION == 0) {
          mostLeases = Math.max(mostLeases, client.leases().list().await().size());
          client.kv().compact(revision, true).await();
          most = Math.max(most, heapBytes(balsa));
          assertTrue(most <= 3 * alone, most + " bytes after " + done + ", at first " + alone);
        }
      }
      System.out.printf(
          "%d refreshes: %d bytes at first, then at most %d, and %d leases%n",
          REFRESHES, alone, most, mostLeases);
      assertEquals(KEYS, client.kv().get(Get.prefix("token/").countOnly()).await().count());
    }
  }

  private static long heapBytes(EmbeddedBalsa balsa) {
    balsa.client().kv().delete("absent").await(); // the member counts after each entry
    balsa.client().kv().delete("absent").await();
    return balsa.member(0).metrics().get("balsa_heap_used_bytes").longValue();
  }

  @Test
  @Timeout(180)
  void putsThatQueueForASlowLinkSucceedAndGetTheirTimeToLive() {
    Duration ttl = Duration.ofSeconds(3);
    Map<String, Long> created = new ConcurrentHashMap<>();
    Map<String, Long> lives = new ConcurrentHashMap<>();
    CompletableFuture<Void> allExpired = new CompletableFuture<>();
    int count = 6_000;
    try (var server = Server.BALSA.start();
        Relay link = new Relay(URI.create("//" + server.endpoints()[0]).getPort());
        BalsaClient near = BalsaClient.connect(server.endpoints());
        BalsaClient far = BalsaClient.connect(link.endpoint());
        var watcher =
            near.watches()
                .listen(
                    Watch.prefix("queued/"),
                    batch -> {
                      for (var event : batch.events()) {
                        String key = event.kv().keyText();
                        Long since = created.putIfAbsent(key, System.nanoTime());
                        if (since != null) {
                          lives.put(key, System.nanoTime() - since);
                        }
                      }
                      if (lives.size() == count) {
                        allExpired.complete(null);
                      }
                    })) {
      watcher.started().await();
      link.throttleRequests(2_000_000);
      IntStream.range(0, count)
          .mapToObj(i -> far.kv().put("queued/" + i, "x".repeat(4_000), ttl))
          .toList()
          .forEach(Reply::await);
      allExpired.join();
    }
    long shortest = lives.values().stream().mapToLong(Long::longValue).min().orElseThrow();
    System.out.println("the shortest life: " + shortest / 1_000_000 + " ms");
    assertTrue(shortest > ttl.toNanos() / 2);
  }
}
