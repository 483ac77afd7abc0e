package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.test.WithBalsa;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/**
 * Applications that ran on older releases, whose own tests have none like them. {@code
 * client/bin/older-programs} adds them to those tests.
 */
@Timeout(60)
class OlderApplicationsTest {

  private static final String IMPORT = "spring.config.import=optional:balsa:config/";
  private static final String NOWHERE = "balsa.endpoints=unix://no-server.sock";

  private static EmbeddedBalsa container;

  @EnableAutoConfiguration
  static class Application {}

  @EnableAutoConfiguration
  static class BatchJob {
    @Bean
    ApplicationRunner work() {
      return arguments -> {
        throw new IllegalStateException("the input is missing");
      };
    }
  }

  @BeforeAll
  static void startContainer() {
    container = EmbeddedBalsa.builder().listen().start();
    container.client().kv().put("greeting", "hello").await();
  }

  @AfterAll
  static void stopContainer() {
    container.close();
  }

  @Nested
  @DirtiesContext
  @SpringBootTest(
      classes = Application.class,
      properties = {IMPORT, NOWHERE, "balsa.request-timeout=2s"})
  class DynamicEndpoints {
    @DynamicPropertySource
    static void register(DynamicPropertyRegistry properties) {
      properties.add("balsa.endpoints", () -> container.endpoints().get(0));
    }

    @Test
    void theClientReachesTheContainer(@Autowired BalsaClient client) {
      assertEquals("hello", client.kv().get("greeting").await().orElseThrow().valueText());
    }
  }

  @Nested
  @DirtiesContext
  @SpringBootTest(classes = Application.class, properties = IMPORT)
  @WithBalsa
  class DynamicNamespace {
    @DynamicPropertySource
    static void register(DynamicPropertyRegistry properties) {
      properties.add("balsa.namespace", () -> "run-7/");
    }

    @Test
    void theClientHasTheNamespace(@Autowired BalsaClient client, @Autowired EmbeddedBalsa balsa) {
      client.kv().put("a", "1").await();
      assertTrue(balsa.client().kv().get("run-7/a").await().isPresent());
    }
  }

  @Test
  void anInitializerSetsTheEndpoints() {
    SpringApplication application = new SpringApplication(Application.class);
    application.addInitializers(
        context ->
            TestPropertyValues.of("balsa.endpoints=" + container.endpoints().get(0))
                .applyTo(context));
    try (var app = application.run("--" + IMPORT, "--" + NOWHERE, "--balsa.request-timeout=2s")) {
      assertTrue(app.getBean(BalsaClient.class).kv().get("greeting").await().isPresent());
    }
  }

  @Test
  void aRunnerThatThrowsEndsABatchJob(@TempDir Path data) {
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(data).start()) {
      earlier.client().kv().put("config/limit", "7").await();
    }
    assertThrows(
        IllegalStateException.class,
        () ->
            SpringApplication.run(
                BatchJob.class, "--" + IMPORT, "--balsa.embedded.directory=" + data));
    assertFalse(Thread.currentThread().isInterrupted(), "only the test's timeout has ended it");
  }
}
