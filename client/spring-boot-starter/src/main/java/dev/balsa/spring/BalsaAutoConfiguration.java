package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.grpc.ObservationGrpcClientInterceptor;
import io.micrometer.observation.ObservationRegistry;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;

/**
 * Auto-configuration of the client, JSON maps, leader election, health and observability. Beans
 * that the application defines take precedence; the health indicator covers its primary client, or
 * else all of them. At shutdown, clients close after all beans that they do not need themselves, so
 * a task keeps its locks while its scheduler waits for it. If the bundle of {@code
 * balsa.ssl.bundle} has {@code reload-on-update}, new connections use the new files.
 */
@AutoConfiguration
@EnableConfigurationProperties(BalsaProperties.class)
public class BalsaAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean
  BalsaConnectionDetails balsaConnectionDetails(BalsaProperties properties) {
    return () -> ClientFactory.at(properties);
  }

  @Bean
  @ConditionalOnMissingBean
  BalsaClient balsaClient(
      BalsaConnectionDetails connection,
      BalsaProperties properties,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<BalsaClientCustomizer> customizers,
      ConfigurableEnvironment environment) {
    BalsaClient.Builder client =
        ClientFactory.settings(connection.client(), properties, bundles.getIfAvailable());
    customizers.orderedStream().forEach(each -> each.customize(client));
    return ClientFactory.build(client, environment);
  }

  @Bean
  @Lazy
  @ConditionalOnMissingBean(value = JsonMaps.class, name = "balsaJsonMaps")
  JsonMaps balsaJsonMaps(ApplicationContext context) {
    return new JsonMaps(context);
  }

  @Bean
  ClientShutdownOrder balsaClientShutdownOrder(ConfigurableApplicationContext context) {
    return new ClientShutdownOrder(context);
  }

  @Bean
  @ConditionalOnMissingBean
  @ConditionalOnProperty("balsa.leader.election")
  @Conditional(NamedElection.class)
  LeaderElection balsaLeaderElection(
      BalsaClient client, BalsaProperties properties, ApplicationEventPublisher events) {
    return new LeaderElection(client, properties.leader(), events);
  }

  /**
   * Matches if an election is named. An empty name, such as from an empty variable, does not count.
   */
  static final class NamedElection implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return StringUtils.hasText(context.getEnvironment().getProperty("balsa.leader.election"));
    }
  }

  /** A metric and a span for each call, with Micrometer's names for gRPC clients. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({ObservationRegistry.class, ObservationGrpcClientInterceptor.class})
  static class Observed {

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE) // the application's can override it
    BalsaClientCustomizer observedBalsaClient(ObjectProvider<ObservationRegistry> registry) {
      return client -> registry.ifAvailable(found -> client.interceptors(new ObservedCalls(found)));
    }
  }

  /** The gauges of all caches of the clients that are beans. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterRegistry.class)
  static class MeasuredCaches {

    /** Not a {@code MeterBinder}, because a client needs the registry for its calls. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton balsaCacheMetrics(
        ObjectProvider<BalsaClient> clients, ObjectProvider<MeterRegistry> registry) {
      return () ->
          registry.ifUnique(
              found -> {
                CacheMetrics metrics = new CacheMetrics(found);
                clients.forEach(client -> client.onCache(metrics::add));
              });
    }
  }

  /** Keeps the join secret off Actuator's pages. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(SanitizingFunction.class)
  static class Masked {

    @Bean
    SanitizingFunction balsaSecretMask(Environment environment) {
      return new SecretMask(environment);
    }
  }

  /** The health indicator for Spring Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(
      "balsa")
  static class Health3 {

    @Bean
    @ConditionalOnMissingBean(name = "balsaHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator balsaHealthIndicator(
        ObjectProvider<BalsaClient> client,
        Map<String, BalsaClient> clients,
        ObjectProvider<ImportStatus> imports) {
      return () -> {
        ClusterCheck check =
            ClusterCheck.of(client.getIfUnique(), clients).with(imports.getIfUnique());
        var health =
            check.failure() == null
                ? org.springframework.boot.actuate.health.Health.up()
                : org.springframework.boot.actuate.health.Health.down(check.failure());
        return health.withDetails(check.details()).build();
      };
    }
  }

  /** The health indicator for Spring Boot 4, whose API is in another package. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.actuate.health.HealthIndicator")
  @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
      "balsa")
  static class Health4 {

    @Bean
    @ConditionalOnMissingBean(name = "balsaHealthIndicator")
    org.springframework.boot.health.contributor.HealthIndicator balsaHealthIndicator(
        ObjectProvider<BalsaClient> client,
        Map<String, BalsaClient> clients,
        ObjectProvider<ImportStatus> imports) {
      return () -> {
        ClusterCheck check =
            ClusterCheck.of(client.getIfUnique(), clients).with(imports.getIfUnique());
        var health =
            check.failure() == null
                ? org.springframework.boot.health.contributor.Health.up()
                : org.springframework.boot.health.contributor.Health.down(check.failure());
        return health.withDetails(check.details()).build();
      };
    }
  }
}
