package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the gauges of caches, which need not be beans. */
class CacheMetricsTest {

  @Test
  void cachesHaveGaugesWhileTheyAreOpen() {
    MeterRegistry registry = new SimpleMeterRegistry();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      SharedMap<String> flags = balsa.client().kv().map("flags/", ValueCodec.text());
      flags.put("dark", "on").await();
      MapCache<String> early = flags.cache().await();
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
          .withBean(BalsaClient.class, balsa::client)
          .withBean(MeterRegistry.class, () -> registry)
          .run(
              app -> {
                MapCache<String> late = flags.cache().await();
                assertEquals(
                    2, registry.get("balsa.cache.records").tag("name", "flags/").gauge().value());
                early.close();
                assertEquals(1, registry.get("balsa.cache.records").gauge().value());
                assertTrue(registry.get("balsa.cache.size").gauge().value() > 0);
                late.close();
                assertEquals(List.of(), registry.getMeters());
              });
    }
  }
}
