package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.sample.ShopApplication;
import dev.balsa.spring.sample.ShopApplication.Shop;
import dev.balsa.spring.test.WithBalsa;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(
    classes = ShopApplication.class,
    properties = {"balsa.leader.election=billing", "spring.config.import=balsa:config/shop/"})
@WithBalsa
class WithBalsaTest {

  @Autowired private BalsaClient client;
  @Autowired private Shop shop;
  @Autowired private LeaderElection election;
  @Autowired private HealthIndicator balsaHealthIndicator;

  @Test
  void anApplicationGetsAClientOfItsOwnServer() {
    assertTrue(shop.order("ada", 3));
    assertEquals("3", client.kv().get("orders/ada").await().orElseThrow().valueText());
    assertFalse(shop.order("bob", 11));
  }

  @Test
  void oneInstanceLeadsAndConfigurationComesFromTheTestServer() throws Exception {
    LeadershipChanged won = (LeadershipChanged) shop.news().take();
    assertEquals("billing", won.election());
    assertTrue(won.leads());
    assertTrue(election.isLeader());
    assertTrue(shop.bill(election, "ada"));
    client.kv().put("config/shop/limits/order-size", "9").await();
    assertEquals(new ConfigurationChanged(Set.of("limits.order-size")), shop.news().take());
  }

  @Test
  void clusterHealthIsReported() {
    var health = balsaHealthIndicator.health();
    assertEquals(Status.UP, health.getStatus());
    assertEquals(Set.of("endpoints", "revision"), health.getDetails().keySet());
  }
}
