package dev.balsa.spring.config.imports;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The application's local configuration: its files, without the store and other remote imports.
 *
 * <p>Spring Boot resolves an import as soon as it finds it. An import in {@code application.yml}
 * would thus miss the endpoints in {@code application-prod.yml}. So the first import lets Spring
 * Boot load the files into a copy of the environment. Remote imports stay out of that, because they
 * may need stored values, keep the client that they build first, or use up a token.
 */
final class ConfigPreview {

  /** The property with the {@link Skipped}, which only the preview's environment has. */
  static final String PROPERTY = "balsa.in-config-preview";

  private static final String DEFAULTS = "defaultProperties";
  static final Result NONE = new Result(List.of(), false, true);

  /** The kinds of imports that a preview has left out. */
  static final class Skipped {
    boolean store;
    boolean remote;
  }

  /** The sources by precedence; incomplete if imports with further settings may be left out. */
  record Result(List<PropertySource<?>> sources, boolean incomplete, boolean importsStore) {}

  private final BootApi boot;
  private final SpringApplication application;
  private final ConfigurableEnvironment original;
  private final Object bootstrap;
  private final Supplier<Result> result = SingletonSupplier.of(this::preview);

  // Guarded by this.
  private ConfigurableEnvironment beforeLoading;

  ConfigPreview(BootApi boot, ApplicationEnvironmentPreparedEvent begun, Object bootstrap) {
    this.boot = boot;
    this.application = begun.getSpringApplication();
    this.original = begun.getEnvironment();
    this.bootstrap = bootstrap;
  }

  synchronized Result get() {
    return result.get();
  }

  /** Notes which sources the environment has before Spring Boot loads its configuration. */
  synchronized void beginLoading() {
    // Spring Boot does this last. Here it marks the place for the files: below all other sources.
    MutablePropertySources sources = original.getPropertySources();
    Optional.ofNullable(sources.get(DEFAULTS)).ifPresent(sources::addLast);
    beforeLoading = new EnvironmentCopy(original);
  }

  private Result preview() {
    ConfigurableEnvironment copy = new EnvironmentCopy(original);
    Skipped skipped = new Skipped();
    // The name of a profile may be a placeholder for a stored value.
    Map<String, Object> own = Map.of(PROPERTY, skipped, LoadingProperties.VALIDATE_PROFILES, false);
    copy.getPropertySources().addFirst(new MapPropertySource(PROPERTY, own));
    try {
      load(copy, boot.proxy(this::readOnly), Supplier::get);
    } catch (RuntimeException e) {
      // An import may activate another profile. If not, Spring Boot reports this error.
      return new Result(List.of(), true, skipped.store);
    }
    copy.getPropertySources().remove(PROPERTY);
    return new Result(SettingsSources.withoutStore(copy), skipped.remote, skipped.store);
  }

  /** Other resolvers may need the bootstrap context when created, but must not change it. */
  private Object readOnly(Object proxy, Method method, Object[] arguments) {
    return method.getReturnType() == void.class
        ? null
        : ReflectionUtils.invokeMethod(method, bootstrap, arguments);
  }

  /** Replaces all that has been loaded into the environment. A failure leaves that as it is. */
  synchronized void loadAgain(Object bootstrapContext, DeferredLogFactory logs) {
    ConfigurableEnvironment copy = new EnvironmentCopy(beforeLoading);
    load(copy, bootstrapContext, logs);
    adopt(copy);
  }

  synchronized void unload() {
    adopt(beforeLoading);
  }

  private void adopt(ConfigurableEnvironment copy) {
    MutablePropertySources kept = beforeLoading.getPropertySources();
    // Spring Boot puts what it loads between the sources that were there and the defaults.
    MutablePropertySources target = original.getPropertySources();
    List<String> names = target.stream().map(PropertySource::getName).toList();
    int defaults = names.indexOf(DEFAULTS);
    for (int i = defaults - 1; i >= 0 && !kept.contains(names.get(i)); i--) {
      target.remove(names.get(i));
    }
    copy.getPropertySources().stream()
        .filter(source -> !kept.contains(source.getName()))
        .forEach(source -> target.addBefore(DEFAULTS, source));
    original.setActiveProfiles(copy.getActiveProfiles());
    original.setDefaultProfiles(copy.getDefaultProfiles());
  }

  private void load(ConfigurableEnvironment copy, Object context, DeferredLogFactory logs) {
    BeanUtils.instantiateClass(boot.loader, logs, context)
        .postProcessEnvironment(copy, application);
  }
}
