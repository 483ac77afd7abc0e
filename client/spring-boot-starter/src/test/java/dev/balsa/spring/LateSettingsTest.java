package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.test.WithBalsa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/**
 * Settings from sources that Spring adds after it has resolved the import. {@code
 * client/bin/spring-cloud} tests the imports of Vault and the config server.
 */
@Timeout(120)
public class LateSettingsTest {

  /** Stands for the address of production, which a test cannot reach. */
  private static final String NOWHERE = "balsa.endpoints=unix://target/no-server.sock";

  private static final String IMPORT = "spring.config.import=optional:balsa:config/";

  private static EmbeddedBalsa staging;
  private static EmbeddedBalsa container;

  private final SpringApplication application = new SpringApplication(Application.class);

  @ImportAutoConfiguration({BalsaAutoConfiguration.class, StoreConfigAutoConfiguration.class})
  static class Application {
    @Bean
    @ConditionalOnProperty(name = "stage", havingValue = "container")
    String onlyInTheContainer() {
      return "";
    }
  }

  @BeforeAll
  static void startClusters() {
    staging = EmbeddedBalsa.builder().listen().start();
    staging.client().kv().put("config/stage", "staging").await();
    container = EmbeddedBalsa.builder().listen().start();
    container.client().kv().put("config/stage", "container").await();
  }

  @AfterAll
  static void stopClusters() {
    staging.close();
    container.close();
  }

  private static String at(EmbeddedBalsa cluster) {
    return "balsa.endpoints=" + cluster.endpoints().get(0);
  }

  @DirtiesContext
  static class ApplicationCase {
    @Autowired ConfigurableApplicationContext app;
  }

  @SpringBootTest(
      classes = Application.class,
      properties = {IMPORT, NOWHERE, "balsa.request-timeout=100ms"})
  static class DynamicEndpoints extends ApplicationCase {
    @DynamicPropertySource
    static void register(DynamicPropertyRegistry properties) {
      properties.add("balsa.endpoints", () -> container.endpoints().get(0));
      properties.add("balsa.request-timeout", () -> "1m");
    }
  }

  @SpringBootTest(classes = Application.class, properties = IMPORT)
  @WithBalsa
  static class DynamicNamespace extends ApplicationCase {
    @DynamicPropertySource
    static void register(DynamicPropertyRegistry properties) {
      properties.add("balsa.namespace", () -> "run-7/");
    }
  }

  @Test
  void theImportFollowsDynamicEndpointsBeforeConditionsAreEvaluated() throws Exception {
    DynamicEndpoints test = new DynamicEndpoints();
    TestContextManager spring = new TestContextManager(test.getClass());
    spring.prepareTestInstance(test);
    try {
      assertTrue(test.app.containsBean("onlyInTheContainer"));
      assertEquals(List.of(), test.app.getBean(ImportStatus.class).unread());
      test.app.getBean(BalsaClient.class).kv().put("config/limit", "7").await();
      Eventually.contains("7", () -> test.app.getEnvironment().getProperty("limit", ""));
    } finally {
      spring.afterTestClass();
    }
  }

  @Test
  void aTestWithItsOwnServerMayHaveADynamicNamespace() throws Exception {
    DynamicNamespace test = new DynamicNamespace();
    TestContextManager spring = new TestContextManager(test.getClass());
    spring.prepareTestInstance(test);
    try {
      test.app.getBean(BalsaClient.class).kv().put("a", "1").await();
      BalsaClient whole = test.app.getBean(EmbeddedBalsa.class).client();
      assertTrue(whole.kv().get("run-7/a").await().isPresent());
    } finally {
      spring.afterTestClass();
    }
  }

  /** Returns the stored stage of an application whose initializer sets properties. */
  private String stageWith(String location, String... later) {
    application.addInitializers(context -> TestPropertyValues.of(later).applyTo(context));
    try (var app =
        application.run(
            "--spring.config.import=" + location,
            "--" + at(staging),
            "--logging.level.root=warn")) {
      return app.getEnvironment().getProperty("stage");
    }
  }

  @Test
  void theImportLeavesTheClusterThatAnInitializerReplaces() {
    assertEquals("container", stageWith("balsa:config/", at(container)));
  }

  @Test
  void aLaterNamespaceLeavesTheStoredValuesAndIsReported() {
    String log =
        LocalInstances.printedBy(
            () -> assertEquals("staging", stageWith("balsa:config/", "balsa.namespace=shop/")));
    assertTrue(log.contains("present values: balsa.namespace (from"), log);
  }

  @Test
  void aRequiredImportKeepsItsValuesIfTheLaterClusterIsDown() {
    assertEquals("staging", stageWith("balsa:config/", NOWHERE, "balsa.request-timeout=100ms"));
  }

  @Test
  void anOptionalImportDropsTheValuesOfTheWrongCluster() {
    assertNull(stageWith("optional:balsa:config/", NOWHERE, "balsa.request-timeout=100ms"));
  }

  @Test
  void aRemoteImportIsFetchedNoMoreOftenAndMayNameTheCluster() throws IOException {
    AtomicInteger fetches = new AtomicInteger();
    byte[] file = at(container).getBytes(StandardCharsets.UTF_8);
    HttpServer remote =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    remote.createContext(
        "/",
        exchange -> {
          boolean fetch = exchange.getRequestMethod().equals("GET");
          exchange.sendResponseHeaders(200, fetch ? file.length : -1);
          if (fetch) {
            fetches.incrementAndGet();
            exchange.getResponseBody().write(file);
          }
          exchange.close();
        });
    remote.start();
    String url = "http://127.0.0.1:" + remote.getAddress().getPort() + "/app.properties";
    application.setDefaultProperties(Map.of("balsa.endpoints", staging.endpoints().get(0)));
    try {
      application.run("--spring.config.import=" + url).close();
      int alone = fetches.getAndSet(0);
      try (var app = application.run("--spring.config.import=balsa:config/," + url)) {
        assertEquals("container", app.getEnvironment().getProperty("stage"));
        assertEquals(alone, fetches.get());
      }
    } finally {
      remote.stop(0);
    }
  }
}
