package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.testkit.BalsaTest;
import java.util.concurrent.BlockingQueue;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

/** A {@link KeyRangeCache} that is read before it has loaded. */
@BalsaTest
class FirstReadsTest {

  @Test
  void aCacheThatIsReadTooEarlyIsEmptyAndWarnsOnce(EmbeddedBalsa balsa)
      throws InterruptedException {
    balsa.client().kv().put("config/limit", "5").await();
    RequestTap tap = new RequestTap();
    BlockingQueue<Runnable> load = tap.delayNextReadResponse();
    try (LogTap log = new LogTap(KeyRangeCache.class.getName(), LogRecord::getMessage);
        BalsaClient client = balsa.clientBuilder().interceptors(tap).build();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("config/"))) {
      cache.listen((key, before, after) -> {});
      assertEquals(0, log.lines.size());
      assertTrue(cache.get("config/limit").isEmpty() && cache.snapshot().isEmpty());
      load.take().run();
      cache.ready().toCompletableFuture().join();

      assertTrue(cache.get("config/limit").isPresent());
      assertEquals(1, log.lines.size());
      assertTrue(log.lines.get(0).contains("ready()"), log.lines.get(0));
    }
  }
}
