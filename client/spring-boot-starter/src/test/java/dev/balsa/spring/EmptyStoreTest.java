package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.spring.test.WithBalsa;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(classes = EmptyStoreTest.Application.class)
@WithBalsa(emptyStore = true)
@DirtiesContext
class EmptyStoreTest {

  @StarterOnly
  static class Application {}

  @Autowired private BalsaClient client;

  @BeforeEach
  void storeAFixture() {
    client.kv().put("fixture", "").await();
  }

  @RepeatedTest(2)
  void aTestFindsItsFixtureAndNothingOfTheTestBefore() {
    assertEquals(1, client.kv().get(Get.prefix("")).await().count());
    assertTrue(client.kv().putIfAbsent("orders/1", "").await());
  }
}
