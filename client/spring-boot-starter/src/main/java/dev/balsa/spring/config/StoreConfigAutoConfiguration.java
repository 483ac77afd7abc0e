package dev.balsa.spring.config;

import dev.balsa.spring.ImportStatus;
import dev.balsa.spring.config.imports.LateSettingsListener;
import dev.balsa.spring.config.imports.OpenSources;
import dev.balsa.spring.config.imports.PlaceholderReferences;
import dev.balsa.spring.config.imports.StorePropertySource;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Applies changes of the imported configuration to the running application. */
@AutoConfiguration
public class StoreConfigAutoConfiguration {

  /** Static, because Spring Boot needs it when it binds the first beans. */
  @Bean
  static LenientBinding balsaLenientBinding() {
    return new LenientBinding();
  }

  /** Runs when all property sources are known, and before any bean uses them. */
  @Bean
  static BeanFactoryPostProcessor balsaImportSettingsCheck(ConfigurableEnvironment environment) {
    return beans -> LateSettingsListener.beforeBeans(environment);
  }

  @Bean
  Follower balsaConfigurationFollower(
      ConfigurableApplicationContext context,
      ConfigurationPropertiesBindingPostProcessor binder,
      LenientBinding lenient,
      List<RejectionSource> others) {
    BeanRebinder beans = new BeanRebinder(context, binder, lenient);
    return new Follower(context, beans, new KeptDefaults(context, beans), others);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metered {

    @Bean
    MeterBinder balsaConfigurationMetrics(Follower follower) {
      return registry ->
          Gauge.builder("balsa.config.rejected", follower, imports -> imports.rejected().size())
              .description("Stored properties whose values would fail the next start.")
              .register(registry);
    }
  }

  /** Rebinds beans after changes, and publishes the event. */
  record Follower(
      ConfigurableApplicationContext context,
      BeanRebinder beans,
      KeptDefaults defaults,
      List<RejectionSource> others)
      implements ImportStatus, SmartInitializingSingleton, DisposableBean {

    private static final System.Logger LOG = System.getLogger(Follower.class.getName());

    @Override
    public void afterSingletonsInstantiated() {
      OpenSources.in(context.getEnvironment()).ifPresent(open -> open.started(this::changed));
      attempt(
          "failed to check the settings of the imports",
          () -> LateSettingsListener.warn(context.getEnvironment()));
      List<StorePropertySource> late = sources().filter(StorePropertySource::isLate).toList();
      attempt("failed to find the uses of @Value", () -> defaults.beforeFollowing(late));
      sources().forEach(store -> store.follow(this::changed));
      defaults.afterFollowing(late);
      var unused = defaults.known().thenRun(this::checkDefaults);
    }

    @EventListener
    void readinessChanged(AvailabilityChangeEvent<ReadinessState> event) {
      if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
        defaults.acceptsTraffic();
        checkDefaults();
      }
    }

    /** A restart has to wait while a rejected value would fail it. */
    private void checkDefaults() {
      if (rejected().isEmpty()) {
        attempt("failed to ask for a restart", defaults::requestRestartIfNeeded);
      }
    }

    private Stream<StorePropertySource> sources() {
      return context.getEnvironment().getPropertySources().stream()
          .map(PropertySource::getSource)
          .filter(StorePropertySource.class::isInstance)
          .map(StorePropertySource.class::cast);
    }

    @Override
    public List<String> unread() {
      return sources()
          .filter(store -> !store.read().isDone() || (store.isLate() && !defaults.known().isDone()))
          .map(PropertySource::getName)
          .toList();
    }

    @Override
    public CompletableFuture<?> read() {
      return defaults.known();
    }

    @Override
    public List<String> keptDefaults() {
      return defaults.names();
    }

    @Override
    public List<String> rejected() {
      return Stream.of(
              beans.rejected(),
              sources().flatMap(StorePropertySource::malformedKeys),
              others.stream().flatMap(each -> each.rejected().stream()))
          .flatMap(names -> names)
          .distinct()
          .sorted()
          .toList();
    }

    @Override
    public List<String> pendingRestart() {
      return beans.pendingRestart().distinct().sorted().toList();
    }

    private void changed(Set<String> stored) {
      attempt("failed to rebind beans after a change of " + stored, () -> apply(stored));
    }

    private void apply(Set<String> stored) {
      Set<String> names =
          new PlaceholderReferences(context.getEnvironment().getPropertySources())
              .withReferring(stored);
      ConfigurationChanged event = new ConfigurationChanged(names);
      attempt("failed to rebind beans after a change of " + event, () -> beans.rebind(names));
      attempt("configuration listener failed on " + event, () -> context.publishEvent(event));
      checkDefaults();
    }

    /** Logs exceptions of the application, which must not end the updates. */
    private void attempt(String failure, Runnable work) {
      try {
        work.run();
      } catch (RuntimeException | Error e) {
        if (context.isActive()) { // else the context is closing, and will close this bean
          LOG.log(System.Logger.Level.ERROR, failure, e);
        }
      }
    }

    @Override
    public void destroy() {
      sources().forEach(StorePropertySource::close);
      OpenSources.in(context.getEnvironment()).ifPresent(OpenSources::close);
    }
  }
}
