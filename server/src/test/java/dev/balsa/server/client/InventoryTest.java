package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.testkit.BalsaTest;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 3)
class InventoryTest {

  @Test
  void theStockSurvivesTheLeader(BalsaClient client, EmbeddedBalsa balsa, Faults faults) {
    try (Inventory inventory = new Inventory(client)) {
      assertTrue(inventory.create("sku-1", new Inventory.Item("Bolt", 10)));
      faults.kill(balsa.leader().orElseThrow());
      assertEquals(3, inventory.sell("sku-1", 7).stock());
      assertThrows(IllegalStateException.class, () -> inventory.sell("sku-1", 7));
      assertEquals(3, inventory.find("sku-1").orElseThrow().stock());
      assertEquals("sku-1", inventory.list(null).entries().get(0).id());
    }
  }
}
