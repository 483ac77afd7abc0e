package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;

/** Caches that outlive the tests of a shared server. */
@BalsaTest(shared = true)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SharedCachesTest {

  private BalsaClient other;
  private List<MapCache<String>> caches;

  @BeforeAll
  void startTheCaches(EmbeddedBalsa balsa) {
    ValueCodec<String> slow =
        ValueCodec.ofText(
            value -> value,
            text -> {
              Thread.sleep(text.isEmpty() ? 0 : 500); // so the cache lags, as on a busy machine
              return text;
            });
    balsa.client().kv().put("orders/fixture", "").await();
    other = balsa.clientBuilder().build();
    caches =
        List.of(
            balsa.client().kv().map("orders/", slow).cache().await(),
            other.kv().map("orders/", slow).cache().await());
  }

  @AfterAll
  void closeTheClient() {
    other.close();
  }

  @RepeatedTest(2)
  void aTestBeginsWhenAllCachesShowTheFixture(BalsaClient client) {
    caches.forEach(each -> assertEquals(Map.of("fixture", ""), each.snapshot()));

    client.kv().put("orders/1", "").await();
    caches.forEach(each -> each.sync().await());
    client.kv().put("orders/2", "slow").await();
  }
}
