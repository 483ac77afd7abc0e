package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.UnavailableException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.programs.Eventually;
import dev.balsa.spring.config.ConfigurationChanged;
import dev.balsa.spring.config.StoreConfigAutoConfiguration;
import dev.balsa.spring.config.imports.StorePropertySource;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;

/** An application that starts while its cluster is away. */
@BalsaTest
public class OptionalStoreTest {

  private static final List<AvailabilityState> HEALTHY =
      List.of(LivenessState.CORRECT, ReadinessState.ACCEPTING_TRAFFIC);
  private static final List<AvailabilityState> BROKEN =
      List.of(LivenessState.BROKEN, ReadinessState.REFUSING_TRAFFIC);

  @ConfigurationProperties("pool")
  record Pool(int size, int spare) {}

  @Configuration
  @EnableConfigurationProperties(Pool.class)
  @ImportAutoConfiguration({
    StoreConfigAutoConfiguration.class,
    ApplicationAvailabilityAutoConfiguration.class
  })
  static class App {
    private final BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();

    @Autowired ConfigurableEnvironment environment;

    @Value("${retries:3}")
    int retries;

    @Value("${delay:1}")
    int delay;

    @Value("#{${batch:1} * 2}")
    int batch;

    @Autowired
    void setWorkers(@Value("${workers:1}") int workers) {}

    @Bean
    String region() {
      return environment.getProperty("region", "north");
    }

    @Bean
    @ConditionalOnProperty("audit")
    String auditor() {
      return "auditor";
    }

    @EventListener
    void hear(ConfigurationChanged event) {
      changes.add(event.names());
    }
  }

  private static ConfigurableApplicationContext run(EmbeddedBalsa balsa, String location) {
    return run(balsa::clientBuilder, location);
  }

  private static ConfigurableApplicationContext run(
      BalsaConnectionDetails connection, String location) {
    return application(connection).run("--spring.config.import=" + location);
  }

  private static SpringApplicationBuilder application(BalsaConnectionDetails connection) {
    return new SpringApplicationBuilder(App.class)
        .web(WebApplicationType.NONE)
        .properties(Map.of(BalsaConnectionDetails.EARLY_PROPERTY, connection))
        .properties(
            "spring.main.banner-mode=off", "logging.level.root=off", "balsa.request-timeout=200ms");
  }

  @Test
  void anOptionalConfigurationIsLoadedWhenTheClusterBecomesAvailable(
      EmbeddedBalsa balsa, Faults faults) throws InterruptedException {
    balsa.client().kv().put("config/limit", "7").await();
    faults.kill(balsa.member(0));
    try (ConfigurableApplicationContext app = run(balsa, "optional:balsa:config/")) {
      assertEquals("none", app.getEnvironment().getProperty("limit", "none"));
      balsa.member(0).start();
      assertEquals(Set.of("limit"), app.getBean(App.class).changes.poll(60, TimeUnit.SECONDS));
      assertEquals("7", app.getEnvironment().getProperty("limit"));
    }
  }

  @Test
  void anInstanceThatHasOnlyDefaultsIsDownThoughTheClusterAnswers(EmbeddedBalsa balsa)
      throws Exception {
    balsa.client().kv().put("config/limit", "7").await();
    Refusals refusals = new Refusals();
    try (var app =
        run(() -> balsa.clientBuilder().interceptors(refusals), "optional:balsa:config/")) {
      ImportStatus imports = app.getBean(ImportStatus.class);
      ClusterCheck cluster = ClusterCheck.of(balsa.client(), Map.of());
      assertEquals(
          "the configuration has not been read yet: [balsa:config/]",
          cluster.with(imports).failure().getMessage());
      refusals.active = false;
      imports.read().get(60, TimeUnit.SECONDS);
      assertEquals(Set.of("limit"), app.getBean(App.class).changes.poll());
      assertNull(cluster.with(imports).failure());
      assertEquals(HEALTHY, availability(app));
    }
  }

  @Test
  void anInstanceStaysDownWhileItsBeansKeepDefaultsThatTheStoreReplaces(EmbeddedBalsa balsa)
      throws Exception {
    Map.of("pool/size", "8", "retries", "5", "delay", "1")
        .forEach((key, value) -> balsa.client().kv().put("config/" + key, value).await());
    Refusals refusals = new Refusals();
    try (var app =
        run(() -> balsa.clientBuilder().interceptors(refusals), "optional:balsa:config/")) {
      ImportStatus imports = app.getBean(ImportStatus.class);
      ClusterCheck cluster = ClusterCheck.of(balsa.client(), Map.of());
      refusals.active = false;
      imports.read().get(60, TimeUnit.SECONDS);
      assertEquals(
          "the application needs a restart: it started before its configuration could be read, and keeps the defaults of [${retries:3}, pool.size]",
          String.valueOf(cluster.with(imports).failure()).replaceFirst(".*?: ", ""));

      // A later change reaches all instances together, so it must not take them down.
      balsa.client().kv().put("config/delay", "2").await();
      balsa.client().kv().delete("config/pool/size").await();
      balsa.client().kv().delete("config/retries").await();
      Eventually.passes(() -> assertNull(cluster.with(imports).failure()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"pool/size", "retries", "batch", "workers", "region", "audit"})
  void anInstanceThatCannotTakeAStoredValueAsksForARestart(String key, EmbeddedBalsa balsa) {
    balsa.client().kv().put("config/" + key, "8").await();
    Refusals refusals = new Refusals();
    try (var app =
        run(() -> balsa.clientBuilder().interceptors(refusals), "optional:balsa:config/")) {
      assertEquals(HEALTHY, availability(app));
      refusals.active = false;
      Eventually.equal(BROKEN, () -> availability(app));
    }
  }

  @Test
  void anInstanceAsksForARestartOnlyWhenThatCanSucceed(EmbeddedBalsa balsa) throws Exception {
    balsa.client().kv().put("config/pool/size", "many").await();
    Refusals refusals = new Refusals();
    try (var app =
        run(() -> balsa.clientBuilder().interceptors(refusals), "optional:balsa:config/")) {
      refusals.active = false;
      app.getBean(ImportStatus.class).read().get(60, TimeUnit.SECONDS);
      assertEquals(HEALTHY, availability(app));
      balsa.client().kv().put("config/pool/size", "8").await();
      Eventually.equal(BROKEN, () -> availability(app));
    }
  }

  @Test
  void anInstanceNoticesDefaultsThoughTheClusterAnswersDuringItsStart(EmbeddedBalsa balsa) {
    balsa.client().kv().put("config/retries", "8").await();
    Refusals refusals = new Refusals();
    BalsaConnectionDetails connection = () -> balsa.clientBuilder().interceptors(refusals);
    BeanPostProcessor endsTheOutage =
        new BeanPostProcessor() {
          @Override
          public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof App app) {
              refusals.active = false;
              var source = app.environment.getPropertySources().get("balsa:config/").getSource();
              ((StorePropertySource) source).read().join();
            }
            return bean;
          }
        };
    try (var app =
        application(connection)
            .initializers(context -> context.getBeanFactory().addBeanPostProcessor(endsTheOutage))
            .run("--spring.config.import=optional:balsa:config/")) {
      assertEquals(3, app.getBean(App.class).retries);
      assertEquals(BROKEN, availability(app));
    }
  }

  private static List<AvailabilityState> availability(ConfigurableApplicationContext app) {
    ApplicationAvailability states = app.getBean(ApplicationAvailability.class);
    return List.of(states.getLivenessState(), states.getReadinessState());
  }

  /** A backoff that doubles from 100 ms would need 17 minutes for these attempts. */
  @Test
  @Tag("extended")
  void theAttemptsToReadDoNotBecomeRarer(EmbeddedBalsa balsa) throws Exception {
    Refusals refusals = new Refusals();
    try (var app =
        run(() -> balsa.clientBuilder().interceptors(refusals), "optional:balsa:config/")) {
      assertTrue(refusals.refused.tryAcquire(30, 2, TimeUnit.MINUTES));
      assertTrue(app.isActive());
    }
  }

  /** Fails reads while it is active. */
  private static final class Refusals implements ClientInterceptor {
    final Semaphore refused = new Semaphore(0);
    volatile boolean active = true;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        protected void checkedStart(Listener<A> listener, Metadata headers) throws StatusException {
          if (active && method.getFullMethodName().endsWith("/Range")) {
            refused.release();
            throw Status.INVALID_ARGUMENT.asException();
          }
          delegate().start(listener, headers);
        }
      };
    }
  }

  @Test
  void withoutARequiredConfigurationTheApplicationDoesNotStart(EmbeddedBalsa balsa, Faults faults) {
    faults.kill(balsa.member(0));
    var failure =
        assertThrows(
            ConfigDataLocationNotFoundException.class, () -> run(balsa, "balsa:config/").close());
    assertTrue(failure.getMessage().startsWith("cannot read balsa:config/"), failure::getMessage);
    assertInstanceOf(UnavailableException.class, failure.getCause());
  }
}
