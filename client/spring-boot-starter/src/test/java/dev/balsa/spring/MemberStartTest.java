package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.Registration;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.embedded.ClusterAdmin;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** An application starts with the settings of a Kubernetes manifest. */
public class MemberStartTest {

  private static final String ASYNC = "--balsa.embedded.async=true";

  @TempDir Path directory;

  @StarterOnly
  static class Registering {
    final CompletableFuture<Registration> registered = new CompletableFuture<>();
    @Autowired BalsaClient client;

    @EventListener(BalsaReady.class)
    void register() {
      registered.complete(registerWith(client));
    }
  }

  @EnableAutoConfiguration
  static class Impatient {
    @Bean
    Registration registration(BalsaClient client) {
      return registerWith(client);
    }
  }

  @EnableAutoConfiguration
  static class Failing {
    @EventListener(BalsaReady.class)
    void register() {
      throw new IllegalStateException("a bug of the application");
    }
  }

  private static Registration registerWith(BalsaClient client) {
    return new Discovery(client)
        .register("orders", ServiceEndpoint.at("127.0.0.1:8080"), Duration.ofMinutes(1))
        .toCompletableFuture()
        .join();
  }

  @StarterOnly
  static class Plain {}

  @Test
  void theStoreCanSwitchTheMetricsOfItsMemberOff() {
    try (EmbeddedBalsa earlier = EmbeddedBalsa.builder().directory(directory).start()) {
      earlier.client().kv().put("config/scraped", "false").await();
    }
    try (var app =
        SpringApplication.run(
            Plain.class,
            "--spring.config.import=balsa:config/",
            "--balsa.embedded.directory=" + directory,
            "--balsa.embedded.prometheus=${scraped}")) {
      assertEquals("false", app.getEnvironment().getProperty("balsa.embedded.prometheus"));
    }
  }

  @Test
  void aMemberWithTemporaryStorageStartsFromASnapshotAndItsConfigurationIsImported()
      throws IOException {
    Path backup = directory.resolve("backup.db");
    try (EmbeddedBalsa earlier = EmbeddedBalsa.start()) {
      earlier.client().kv().put("config/greeting", "hello").await();
      new ClusterAdmin(earlier.client()).saveSnapshot(backup);
    }
    try (var app =
        SpringApplication.run(
            Plain.class,
            "--spring.config.import=balsa:config/",
            "--balsa.embedded.join=127.0.0.1:" + Ports.free(),
            "--balsa.embedded.voters=1",
            "--balsa.embedded.temporary-directory=" + directory.resolve("data"),
            "--balsa.embedded.restore-from=" + backup)) {
      assertEquals("hello", app.getEnvironment().getProperty("greeting"));
    }
  }

  @Test
  void anInstanceWithoutAMemberNeedsNoVariableForUpgrades() {
    try (var app =
        SpringApplication.run(
            Plain.class,
            "--balsa.endpoints=" + Ports.url(Ports.free()),
            "--balsa.embedded.finish-upgrade=${ONLY_ON_MEMBERS}")) {
      assertEquals(Map.of(), app.getBeansOfType(EmbeddedBalsa.class));
    }
  }

  @Test
  void variablesSetFlagsInBothSpellingsAndOverrideOtherSources() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("application.properties"),
            """
            balsa.embedded.flags.quota-backend-bytes=1000000
            balsa.embedded.flags.balsa-heap-share-bytes=1000000
            """);
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    Map<String, Object> variables =
        Map.of(
            "BALSA_EMBEDDED_FLAGS_QUOTA_BACKEND_BYTES", "70000000",
            "BALSA_EMBEDDED_FLAGS_BALSAHEAPSHAREBYTES", "30000000");
    StandardEnvironment environment = new StandardEnvironment();
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    SpringApplication application = new SpringApplication(Registering.class);
    application.setEnvironment(environment);
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      var app = instances.run(application, "--spring.config.location=" + file.toUri());
      Map<String, Double> metrics = app.getBean(EmbeddedBalsa.class).member(0).metrics();
      assertEquals(70_000_000, metrics.get("etcd_server_quota_backend_bytes"));
      assertEquals(30_000_000, metrics.get("balsa_heap_share_bytes"));
      assertTrue(app.getBean(Registering.class).registered.isDone());
    }
  }

  @Test
  @Tag("extended")
  void theFirstInstanceStartsAloneAndRegistersWhenTheOthersHaveCome() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      var app = instances.run(new SpringApplication(Registering.class), ASYNC);
      var registered = app.getBean(Registering.class).registered;
      assertFalse(registered.isDone());
      BalsaClient other = instances.startPeer(1).ready().get().client();
      try (Registration own = registered.get(1, TimeUnit.MINUTES)) {
        assertEquals(
            List.of(own.endpoint()),
            new Discovery(other).list("orders").toCompletableFuture().get());
      }
    }
  }

  @Test
  void anApplicationIsNotReadyUntilItsMemberHasJoined() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      var app = instances.run(ASYNC);
      var availability = app.getBean(ApplicationAvailability.class);
      assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
      assertEquals("CORRECT", availability.getLivenessState().name());

      instances.startPeer(1);
      app.getBean(EmbeddedBalsa.class).ready().get(1, TimeUnit.MINUTES);
      assertEquals(ReadinessState.ACCEPTING_TRAFFIC, availability.getReadinessState());

      AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
      assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
    }
  }

  @Test
  @Tag("extended")
  void aListenerThatFailsAfterTheStartFailsTheLivenessProbe() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      var availability =
          instances
              .run(new SpringApplication(Failing.class), ASYNC)
              .getBean(ApplicationAvailability.class);
      assertEquals("CORRECT", availability.getLivenessState().name());
      instances.startPeer(1);
      Eventually.contains("BROKEN", () -> availability.getLivenessState().name());
    }
  }

  @Test
  @Tag("extended")
  void aHealthyStartWithAnImportLogsFewLinesThroughLogbackWithTheirOwnTime() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      AtomicReference<Instant> read = new AtomicReference<>();
      SpringApplication application = new SpringApplication(Registering.class);
      application.addInitializers(context -> read.set(Instant.now()));
      String printed =
          LocalInstances.printedBy(
              () ->
                  instances.run(
                      application,
                      "--spring.config.import=balsa:config/",
                      "--balsa.embedded.flags.listen-client-urls=unix://" + directory.resolve("s"),
                      "--logging.level.dev.balsa.embedded=info"));
      List<String> lines = printed.lines().toList();
      assertTrue(lines.size() >= 2 && lines.size() <= 9, printed);
      assertTrue(lines.stream().allMatch(line -> line.contains(" --- [")), printed);
      // Without their own time, they would all have that of the initializers, which come later.
      Instant first = OffsetDateTime.parse(lines.get(0).split(" ", 2)[0]).toInstant();
      assertTrue(first.isBefore(read.get()), printed);
    }
  }

  @Test
  @Tag("extended")
  void withAnOptionalImportTheReadyEventComesAfterTheConfiguration() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      EmbeddedBalsa peer = instances.startPeer(1);
      try (var app = instances.run()) {
        app.getBean(BalsaClient.class).kv().put("config/limit", "7").await();
      }
      peer.close();
      var app =
          instances.run(
              ASYNC,
              "--spring.config.import=optional:balsa:config/",
              "--balsa.request-timeout=200ms");
      CompletableFuture<String> seen = new CompletableFuture<>();
      app.addApplicationListener(
          ApplicationListener.forPayload(
              event -> {
                if (event instanceof BalsaReady) {
                  seen.complete(app.getEnvironment().getProperty("limit", "the default"));
                }
              }));
      instances.startPeer(1);
      assertEquals("7", seen.get(1, TimeUnit.MINUTES));
    }
  }

  @Test
  void aMemberThatWillNeverStartFailsTheLivenessProbe() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      var availability =
          instances
              .run(ASYNC, "--balsa.embedded.start-timeout=1ms")
              .getBean(ApplicationAvailability.class);
      Eventually.contains("BROKEN", () -> availability.getLivenessState().name());
      assertEquals(ReadinessState.REFUSING_TRAFFIC, availability.getReadinessState());
    }
  }

  @Test
  @Tag("extended")
  void aBeanThatDoesNotWaitIsToldHowTo() throws Exception {
    PrintStream out = System.out;
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    System.setOut(new PrintStream(written, true, StandardCharsets.UTF_8));
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      assertThrows(
          RuntimeException.class,
          () ->
              instances.run(
                  new SpringApplication(Impatient.class),
                  ASYNC,
                  "--balsa.request-timeout=200ms",
                  "--logging.level.root=error"));
    } finally {
      System.setOut(out);
    }
    String log = written.toString(StandardCharsets.UTF_8);
    assertTrue(
        log.contains("@EventListener(BalsaReady.class)") && log.contains("'registration'"), log);
  }
}
