package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Every test of a shared server starts with what {@code @BeforeAll} has stored. */
@BalsaTest(shared = true)
class SharedFixtureTest {

  @BeforeAll
  static void storeFixture(BalsaClient client) {
    client.kv().put("changed", "1").await();
    client.kv().put("deleted", "2").await();
    client.kv().put(Put.of("leased", "3").withTtl(Duration.ofHours(1))).await();
  }

  private static void expectAndSpoil(BalsaClient client, String... expected) {
    List<KeyValue> found = client.kv().get(Get.prefix("")).await().kvs();
    assertEquals(
        List.of(expected), found.stream().map(kv -> kv.keyText() + "=" + kv.valueText()).toList());
    assertEquals(List.of(found.get(2).lease()), client.leases().list().await());
    assertEquals(1, found.get(2).version(), "an unchanged key is not written again");
    client.kv().put("changed", "spoilt").await();
    client.kv().delete("deleted").await();
    client.kv().put("added", "").await();
    client.leases().grantUnattended(Duration.ofMinutes(5)).await();
  }

  @RepeatedTest(3)
  void eachTestFindsTheFixtureAlone(BalsaClient client) {
    expectAndSpoil(client, "changed=1", "deleted=2", "leased=3");
  }

  @Nested
  class WithMoreData {
    @BeforeAll
    static void storeMore(BalsaClient client) {
      client.kv().put("nested", "4").await();
    }

    @RepeatedTest(2)
    void aNestedClassAddsToTheFixture(BalsaClient client) {
      expectAndSpoil(client, "changed=1", "deleted=2", "leased=3", "nested=4");
    }
  }

  @Nested
  class WithoutMoreData {
    @Test
    void anotherNestedClassHasOnlyTheOuterFixture(BalsaClient client) {
      expectAndSpoil(client, "changed=1", "deleted=2", "leased=3");
    }
  }
}
