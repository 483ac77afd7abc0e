package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.client.recipes.PartitionGroup;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A client keeps the keys of its recipes out of its maps. */
@BalsaTest(shared = true)
class KeyOverlapTest {

  private static final Duration TTL = Duration.ofSeconds(10);

  private interface Use {
    void of(BalsaClient client, String name) throws Exception;
  }

  private static final Map<String, Use> RECIPES =
      Map.of(
          "lock",
          (client, name) -> client.locks().withLock(name, TTL, _ -> null),
          "reentrant lock",
          (client, name) -> client.locks().reentrant(name, TTL),
          "barrier",
          (client, name) -> client.locks().barrier(name),
          "election",
          (client, name) -> {
            try (var lease = client.leases().grant(TTL).await()) {
              client.elections().campaign(name, lease, "me").await();
            }
          },
          "leader's work",
          (client, name) -> LeaderWork.start(client, name, "me", _ -> {}).close(),
          "observer",
          (client, name) -> client.elections().observe(name, _ -> {}).close(),
          "service",
          (client, name) -> new Discovery(client).list(name).toCompletableFuture().join(),
          "counter",
          (client, name) -> client.kv().counter(name),
          "job",
          (client, name) ->
              ScheduledJob.builder(client, name, JobSchedule.every(Duration.ofDays(1)))
                  .start(_ -> {})
                  .close(),
          "group",
          (client, name) -> PartitionGroup.builder(client, name, 1).run(_ -> {}).close());

  private static SharedMap<String> map(BalsaClient client, String prefix) {
    return client.kv().map(prefix, ValueCodec.text());
  }

  private static void assertRefused(Executable call, String... words) {
    String message = assertThrows(IllegalArgumentException.class, call).getMessage();
    for (String each : words) {
      assertTrue(message.contains(each), message);
    }
  }

  @Test
  void aRecipeInsideAMapIsRefusedWhicheverComesFirst(EmbeddedBalsa balsa) throws Exception {
    for (Use recipe : RECIPES.values()) {
      try (BalsaClient client = balsa.clientBuilder().build()) {
        var unused = map(client, "orders/");
        assertRefused(() -> recipe.of(client, "orders/1"), "\"orders/1\"", "map \"orders/\"");

        recipe.of(client, "users/1");
        assertRefused(() -> map(client, "users/"), "\"users/1\"", "map \"users/\"");
      }
    }
  }

  @Test
  void aLockWithTheNameOfAMapIsRefusedButNotItsNeighbours(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build()) {
      SharedMap<String> orders = map(client, "orders/");

      assertRefused(() -> client.locks().lock("orders"), "\"locks/orders\"");

      var unused = client.locks().lock("orders-1");
      var unusedToo = map(client, "orders-1/archive/");
      client.kv().counter("orders").incrementAndGet().await();
      assertEquals(
          0L, client.locks().<Long>withLock("locks/orders", TTL, _ -> orders.count().await()));
    }
  }

  record User(String name) {}

  record Setting(String value) {}

  @Test
  void aMapLiesInsideAnotherOnlyWithTheSameClassOrCodec(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build()) {
      var unused = client.kv().map("users/", User.class);
      assertRefused(
          () -> client.kv().map("users/settings/", Setting.class),
          "\"users/settings/\"",
          "\"users/\"");
      assertRefused(() -> map(client, ""), "\"users/\"");
      unused = client.kv().map("users/admins/", User.class);
      assertRefused(() -> client.kv().map("users/", Setting.class), "\"users/admins/\"");

      var unusedText = map(client, "notes/old/");
      unusedText = map(client, "notes/");
      unusedText = map(client, "migrated/");
      unused = client.kv().map("migrated/", User.class);
      assertRefused(() -> map(client, "migrated/more/"), "\"migrated/\"");
    }
  }

  @Test
  void aReservedPrefixTakesNoMapOfAnotherFormat(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build()) {
      KeyClaims.of(client).reserve("the configuration", "config/", ValueCodec.text());
      var unused = map(client, "config/");
      assertRefused(() -> client.kv().map("config/", User.class), "the configuration");
    }
  }

  @Test
  void aServiceDoesNotShareItsPrefixWithALock(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build()) {
      var unused = client.locks().lock("cart");
      assertRefused(
          () -> new Discovery(client).balance("cart"), "service \"cart\"", "lock \"cart\"");
    }
  }

  @Test
  void aNamespaceWithoutASeparatorHasToBeAskedFor(EmbeddedBalsa balsa) {
    assertRefused(
        () -> balsa.clientBuilder().namespace("tenant1"), "tenant1/", "namespaceWithoutSeparator");
    try (BalsaClient client = balsa.clientBuilder().namespaceWithoutSeparator("tenant1").build()) {
      client.kv().put("key", "").await();
      assertTrue(balsa.client().kv().get("tenant1key").await().isPresent());
    }
  }

  @Test
  void aPrefixWithoutASeparatorHasToBeAskedFor(EmbeddedBalsa balsa) {
    try (BalsaClient client = balsa.clientBuilder().build()) {
      for (String prefix : new String[] {"user", "v2", "größe", "用户"}) {
        assertRefused(() -> map(client, prefix), prefix + "/", "mapWithoutSeparator");
      }
      var unused = map(client, "account:");

      client.kv().mapWithoutSeparator("user", ValueCodec.text()).put("1", "Ada").await();

      assertEquals("Ada", client.kv().get("user1").await().orElseThrow().valueText());
      assertRefused(() -> client.locks().lock("users"), "map \"user\"");
    }
  }
}
