package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.RoundRobin;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A {@link KeyRangeCache} answers only while it has the stored keys. */
@BalsaTest
class FirstReadsTest {

  private final RequestTap tap = new RequestTap();
  private final BlockingQueue<Runnable> load = tap.delayNextReadResponse();

  private <T> T readDuringTheLoad(Callable<T> read) throws Exception {
    FutureTask<T> result = new FutureTask<>(read);
    Thread reader = new Thread(result);
    reader.start();
    Eventually.until(
        "the read", () -> result.isDone() || reader.getState() == Thread.State.TIMED_WAITING);
    load.take().run();
    return result.get();
  }

  private BalsaClient tapped(EmbeddedBalsa balsa) {
    return balsa.clientBuilder().requestTimeout(Duration.ofMinutes(1)).interceptors(tap).build();
  }

  @Test
  void aReadWaitsForTheFirstLoadAndFailsAfterClosing(EmbeddedBalsa balsa) throws Exception {
    balsa.client().kv().put("config/limit", "5").await();
    try (BalsaClient client = tapped(balsa)) {
      KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("config/"));
      assertEquals("5", readDuringTheLoad(() -> cache.get("config/limit")).get().valueText());
      cache.close();
      assertThrows(IllegalStateException.class, cache::snapshot);
    }
  }

  @Test
  void aCacheThatHasEndedRefusesAListenerInsteadOfReportingNoKeys(EmbeddedBalsa balsa) {
    balsa.client().kv().put("config/limit", "5").await();
    KeyRangeCache cache = KeyRangeCache.follow(balsa.client(), KeyRange.prefix("config/"));
    cache.ready().toCompletableFuture().join().close();
    assertThrows(IllegalStateException.class, () -> cache.listen((key, before, after) -> {}));
  }

  @Test
  void aBalancerWaitsForItsEndpoints(EmbeddedBalsa balsa) throws Exception {
    ServiceEndpoint shop = ServiceEndpoint.at("a:1");
    var registered = new Discovery(balsa.client()).register("shop", shop, Duration.ofMinutes(1));
    registered.toCompletableFuture().join();
    try (BalsaClient client = tapped(balsa);
        RoundRobin balancer = new Discovery(client).balance("shop")) {
      assertEquals(shop, readDuringTheLoad(balancer::next).orElse(null));
    }
  }

  @Test
  void aReadThrowsIfTheLoadOutlastsTheRequestTimeout(EmbeddedBalsa balsa) {
    Duration timeout = Duration.ofMillis(200);
    try (BalsaClient client =
            balsa.clientBuilder().requestTimeout(timeout).interceptors(tap).build();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("config/"))) {
      assertThrows(UnavailableException.class, () -> cache.get("config/limit"));
    }
  }
}
