package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests applications that define their own clients for several clusters. */
class ClientBeansTest {

  @Test
  void bindsTheZoneProperty() {
    new ApplicationContextRunner()
        .withUserConfiguration(Bound.class)
        .withPropertyValues("balsa.ZONE=eu-1")
        .run(app -> assertEquals("eu-1", app.getBean(BalsaProperties.class).zone()));
  }

  @EnableConfigurationProperties(BalsaProperties.class)
  static class Bound {}

  @Test
  void healthCoversAllClientsAndAnUnnamedElectionIsDisabled() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
          .withPropertyValues("balsa.leader.election=")
          .withBean("orders", BalsaClient.class, () -> balsa.clientBuilder().build())
          .withBean("stock", BalsaClient.class, () -> balsa.clientBuilder().build())
          .run(
              app -> {
                assertNull(app.getStartupFailure());
                Set<String> both = Set.of("orders", "stock");
                assertEquals(both, app.getBeansOfType(BalsaClient.class).keySet());
                assertEquals(Map.of(), app.getBeansOfType(LeaderElection.class));
                Health health = app.getBean(HealthIndicator.class).health();
                assertEquals(Status.UP, health.getStatus());
                assertEquals(both, health.getDetails().keySet());
              });
    }
  }
}
