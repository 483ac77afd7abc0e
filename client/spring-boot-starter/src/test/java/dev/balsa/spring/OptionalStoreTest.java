package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.testkit.BalsaTest;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;

/** An application that starts while its cluster is away. */
@BalsaTest
class OptionalStoreTest {

  @Configuration
  @EnableConfigurationProperties
  @ImportAutoConfiguration(StoreConfigAutoConfiguration.class)
  static class App {
    private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

    @EventListener
    void hear(ConfigurationChanged event) {
      changes.add(event.names());
    }
  }

  private static ConfigurableApplicationContext run(EmbeddedBalsa balsa, String location) {
    BalsaConnectionDetails connection = balsa::clientBuilder;
    return new SpringApplicationBuilder(App.class)
        .web(WebApplicationType.NONE)
        .properties(Map.of(BalsaConnectionDetails.EARLY_PROPERTY, connection))
        .run(
            "--spring.main.banner-mode=off",
            "--logging.level.root=off",
            "--balsa.request-timeout=200ms",
            "--spring.config.import=" + location);
  }

  @Test
  void anOptionalConfigurationIsLoadedWhenTheClusterBecomesAvailable(
      EmbeddedBalsa balsa, Faults faults) throws InterruptedException {
    balsa.client().kv().put("config/limit", "7").await();
    faults.kill(balsa.member(0));
    try (ConfigurableApplicationContext app = run(balsa, "optional:balsa:config/")) {
      assertEquals("none", app.getEnvironment().getProperty("limit", "none"));
      balsa.member(0).start();
      assertEquals(Set.of("limit"), app.getBean(App.class).changes.poll(60, TimeUnit.SECONDS));
      assertEquals("7", app.getEnvironment().getProperty("limit"));
    }
  }

  @Test
  void withoutARequiredConfigurationTheApplicationDoesNotStart(EmbeddedBalsa balsa, Faults faults) {
    faults.kill(balsa.member(0));
    assertThrows(RuntimeException.class, () -> run(balsa, "balsa:config/").close());
  }
}
