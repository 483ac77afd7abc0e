package dev.balsa.spring.config;

import java.util.Set;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.PropertySource;

/** Applies changes of the imported configuration to the running application. */
@AutoConfiguration
public class StoreConfigAutoConfiguration {

  /** Static, because Spring Boot needs it when it binds the first beans. */
  @Bean
  static LenientBinding balsaLenientBinding() {
    return new LenientBinding();
  }

  @Bean
  Follower balsaConfigurationFollower(
      ConfigurableApplicationContext context,
      ConfigurationPropertiesBindingPostProcessor binder,
      LenientBinding lenient) {
    return new Follower(context, new BeanRebinder(context, binder, lenient));
  }

  /** Rebinds beans after changes, and publishes the event. */
  record Follower(ConfigurableApplicationContext context, BeanRebinder beans)
      implements SmartInitializingSingleton, DisposableBean {

    private static final System.Logger LOG = System.getLogger(Follower.class.getName());

    @Override
    public void afterSingletonsInstantiated() {
      OpenSources.in(context.getEnvironment()).ifPresent(open -> open.started(this::changed));
      for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
        if (source instanceof StorePropertySource store) {
          store.follow(this::changed);
        }
      }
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
      for (PropertySource<?> source : context.getEnvironment().getPropertySources()) {
        if (source instanceof StorePropertySource store) {
          store.close();
        }
      }
    }
  }
}
