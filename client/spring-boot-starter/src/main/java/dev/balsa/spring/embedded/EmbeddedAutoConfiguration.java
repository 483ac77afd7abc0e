package dev.balsa.spring.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.spring.BalsaAutoConfiguration;
import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Auto-configuration of the application's own member, with its health and metrics. The server of
 * {@code @WithBalsa}, or any other bean of type {@link EmbeddedBalsa}, takes its place.
 */
@AutoConfiguration(
    before = {BalsaAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class})
@Conditional(EmbeddedAutoConfiguration.Enabled.class)
public class EmbeddedAutoConfiguration {

  /** Matches if the properties ask for a member. */
  static final class Enabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      boolean enabled = EmbeddedProperties.isEnabled(Binder.get(context.getEnvironment()));
      if (enabled) {
        MemberHolder.requireServer();
      }
      return enabled;
    }
  }

  /** For a context that no {@code SpringApplication} has started. */
  @Bean
  @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
  MemberLifetime.HolderBean balsaMemberHolder() {
    return new MemberLifetime.HolderBean(new MemberHolder());
  }

  /** The holder closes it. It is never lazy, because the other instances need it. */
  @Bean(destroyMethod = "")
  @Lazy(false)
  @ConditionalOnMissingBean
  EmbeddedBalsa embeddedBalsa(MemberLifetime.HolderBean early, Environment environment) {
    return early.holder().member(Binder.get(environment), false);
  }

  @Bean
  @ConditionalOnMissingBean
  BalsaConnectionDetails balsaEmbeddedConnectionDetails(EmbeddedBalsa balsa) {
    return balsa::clientBuilder;
  }

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  ApplicationAvailabilityBean balsaAvailability(EmbeddedBalsa balsa) {
    return new MemberAvailability(balsa);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metered {

    @Bean
    MeterBinder balsaMemberMetrics(EmbeddedBalsa balsa) {
      return new MemberMetrics(balsa.member(0));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(PrometheusMeterRegistry.class)
  @ConditionalOnProperty(name = "balsa.embedded.prometheus", matchIfMissing = true)
  static class Scraped {

    /** Not a {@code MeterBinder}, which is given only the composite of several registries. */
    @Bean
    @Lazy(false)
    DisposableBean balsaPrometheusBridges(
        EmbeddedBalsa balsa, ObjectProvider<PrometheusMeterRegistry> registries) {
      List<PrometheusBridge> bridges =
          registries.stream()
              .map(registry -> PrometheusBridge.register(balsa.member(0).monitor(), registry))
              .toList();
      return () -> bridges.forEach(PrometheusBridge::close);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
  static class Operated {

    /** Has clients of its own, because the application's bean may lead to another cluster. */
    @Bean
    @ConditionalOnAvailableEndpoint
    ClusterEndpoint balsaClusterEndpoint(
        EmbeddedBalsa balsa,
        BalsaProperties properties,
        ObjectProvider<SslBundles> bundles,
        ObjectProvider<EndpointAccessResolver> access,
        Environment environment) {
      access.ifUnique(resolver -> OpenCommands.warn(resolver, Binder.get(environment)));
      BalsaClient.Builder client =
          ClientFactory.settings(balsa.clientBuilder(), properties, bundles.getIfAvailable());
      return new ClusterEndpoint(
          balsa.member(0),
          () -> client.copy().build(),
          OperatorProperties.get(Binder.get(environment), "snapshot-directory", String.class));
    }
  }

  /** The health indicator for Spring Boot 3. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(
      "balsa-member")
  static class MemberHealth3 {

    @Bean
    @ConditionalOnMissingBean(name = "balsaMemberHealthIndicator")
    org.springframework.boot.actuate.health.HealthIndicator balsaMemberHealthIndicator(
        EmbeddedBalsa balsa) {
      return () -> {
        MemberCheck check = MemberCheck.of(balsa.member(0));
        return org.springframework.boot.actuate.health.Health.status(check.status())
            .withDetails(check.details())
            .build();
      };
    }
  }

  /** The health indicator for Spring Boot 4, whose API is in another package. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.actuate.health.HealthIndicator")
  @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
      "balsa-member")
  static class MemberHealth4 {

    @Bean
    @ConditionalOnMissingBean(name = "balsaMemberHealthIndicator")
    org.springframework.boot.health.contributor.HealthIndicator balsaMemberHealthIndicator(
        EmbeddedBalsa balsa) {
      return () -> {
        MemberCheck check = MemberCheck.of(balsa.member(0));
        return org.springframework.boot.health.contributor.Health.status(check.status())
            .withDetails(check.details())
            .build();
      };
    }
  }
}
