package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Partition;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.integration.BalsaLockRegistry;
import dev.balsa.spring.scheduling.BalsaPartitioned;
import dev.balsa.spring.scheduling.BalsaScheduled;
import dev.balsa.spring.scheduling.JobsAutoConfiguration;
import dev.balsa.spring.session.HttpSessionAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;

/** What the starter does with a prefix passes the client's claims and its rule for separators. */
class PrefixOwnersTest {

  private static final String IMPORT = "--spring.config.import=balsa:config/";

  record Item(String name) {}

  @StarterOnly
  @ImportAutoConfiguration({JobsAutoConfiguration.class, HttpSessionAutoConfiguration.class})
  static class Application {

    @BalsaScheduled(name = "${job:jobs/report}", cron = "0 0 3 1 1 *")
    void report() {}

    @BalsaPartitioned(name = "${group:groups/mail}", partitions = "1")
    void deliver(Partition partition) throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  @StarterOnly
  static class InOwnNamespace {

    @Bean
    BalsaClientCustomizer namespace() {
      return client -> client.namespace("shop/");
    }
  }

  private final EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();

  @AfterEach
  void stopTheServer() {
    balsa.close();
  }

  private ConfigurableApplicationContext run(Class<?> application, String... arguments) {
    Stream<String> common =
        Stream.of("--balsa.endpoints=" + balsa.endpoints().get(0), "--spring.main.banner-mode=off");
    return SpringApplication.run(
        application, Stream.concat(common, Stream.of(arguments)).toArray(String[]::new));
  }

  private static void assertRefused(String reason, Executable call) {
    Throwable cause =
        NestedExceptionUtils.getMostSpecificCause(assertThrows(RuntimeException.class, call));
    assertTrue(cause.getMessage().contains(reason), cause.toString());
  }

  @Test
  void onlyMapsOfTextMayOverlapWithAnImport() {
    try (var app = run(Application.class, IMPORT + "app/,balsa:config/app/eu/")) {
      BalsaClient client = app.getBean(BalsaClient.class);
      String reason = "inside the map \"config/";
      assertRefused(reason, () -> client.kv().map("config/app/items/", Item.class));
      assertRefused(reason, () -> client.kv().map("config/", Item.class));
      assertRefused(
          reason,
          () -> new BalsaLockRegistry(client, "config/", Duration.ofSeconds(10)).obtain("app/1"));

      client.kv().map("config/app/limits/", ValueCodec.text()).put("size", "9").await();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa.leader.election", "balsa.session.prefix", "job", "group"})
  void keysInsideAnImportFailTheStart(String property) {
    assertRefused(
        "inside the map \"config/\"",
        () ->
            run(
                    Application.class,
                    IMPORT,
                    "--balsa.session.enabled=true",
                    "--" + property + "=config/own" + (property.endsWith("prefix") ? "/" : ""))
                .close());
  }

  @Test
  void anImportClaimsNothingInAnotherNamespace() {
    try (var app = run(InOwnNamespace.class, IMPORT)) {
      var items = app.getBean(BalsaClient.class).kv().map("", Item.class);
      assertEquals(0, items.count().await());
    }
  }

  @Test
  void aPrefixWithoutASeparatorIsRefused() {
    assertRefused(
        "\"config/app/\"",
        () -> run(Application.class, "--spring.config.import=optional:balsa:config/app").close());
    assertRefused(
        "balsa.namespace-without-separator",
        () -> run(Application.class, "--balsa.namespace=shop").close());
    assertRefused(
        "\"locks/\"", () -> new BalsaLockRegistry(balsa.client(), "locks", Duration.ofSeconds(10)));
  }

  @Test
  void anExistingNamespaceWithoutASeparatorStaysReadable() {
    balsa.client().kv().put("shopconfig/limit", "7").await();
    try (var app = run(Application.class, IMPORT, "--balsa.namespace-without-separator=shop")) {
      assertEquals("7", app.getEnvironment().getProperty("limit"));
      assertTrue(app.getBean(BalsaClient.class).kv().get("config/limit").await().isPresent());
    }
  }
}
