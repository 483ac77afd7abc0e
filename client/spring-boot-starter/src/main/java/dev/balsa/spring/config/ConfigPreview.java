package dev.balsa.spring.config;

import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.DefaultPropertiesPropertySource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The application's local configuration: its files, without the store and other remote imports.
 *
 * <p>Spring Boot resolves an import as soon as it finds it. An import in {@code application.yml}
 * would thus miss the endpoints in {@code application-prod.yml}. So the first import lets Spring
 * Boot load the files into a copy of the environment. Remote imports stay out of that, because they
 * may need stored values, keep the client that they build first, or use up a token.
 */
final class ConfigPreview {

  /** The property with this object, through which {@link StoreResolver} finds it. */
  static final String PROPERTY = "balsa.config-preview";

  /**
   * The result of a preview.
   *
   * @param sources in their order of precedence
   * @param incomplete whether imports were left out, which may have further settings
   * @param importsStore whether the local configuration has a {@code balsa:} import
   */
  record Result(List<PropertySource<?>> sources, boolean incomplete, boolean importsStore) {}

  private final SpringApplication application;
  private final ConfigurableEnvironment original;
  private final Object bootstrap;

  // Guarded by this.
  private Result result;
  private ConfigurableEnvironment beforeLoading;

  ConfigPreview(ApplicationEnvironmentPreparedEvent begun) {
    this.application = begun.getSpringApplication();
    this.original = begun.getEnvironment();
    // Reflection, because the type of the bootstrap context is in another package in Boot 4.
    this.bootstrap =
        ReflectionUtils.invokeMethod(
            ClassUtils.getMethod(ApplicationEnvironmentPreparedEvent.class, "getBootstrapContext"),
            begun);
  }

  boolean isOf(ConfigurableEnvironment environment) {
    return original.equals(environment);
  }

  synchronized Result get() {
    if (result == null) {
      result = preview();
    }
    return result;
  }

  Object bootstrap() {
    return bootstrap;
  }

  /** Notes which sources the environment has before Spring Boot loads its configuration. */
  synchronized void beginLoading() {
    beforeLoading = new EnvironmentCopy(original, source -> false);
  }

  /** Returns what a refresh cannot see yet: all that the running application has loaded. */
  Result ofRunningApplication() {
    return new Result(SettingsSources.withoutStore(original), false, true);
  }

  private Result preview() {
    ConfigurableEnvironment copy = new EnvironmentCopy(original, source -> false);
    SkippingResolver.Skipped skipped = new SkippingResolver.Skipped();
    // The name of a profile may be a placeholder for a stored value.
    Map<String, Object> own =
        Map.of(SkippingResolver.IN_PREVIEW, skipped, StoreImport.VALIDATE_PROFILES, false);
    copy.getPropertySources().addFirst(new MapPropertySource(PROPERTY, own));
    try {
      load(copy, readOnly(bootstrap), Supplier::get);
    } catch (RuntimeException e) {
      // An import may activate another profile. If not, Spring Boot meets this error and reports
      // it.
      return new Result(List.of(), true, skipped.store);
    }
    copy.getPropertySources().remove(PROPERTY);
    return new Result(SettingsSources.withoutStore(copy), skipped.remote, skipped.store);
  }

  /**
   * Other resolvers may need the bootstrap context when they are created, but must not change it.
   */
  private static Object readOnly(Object bootstrap) {
    Class<?> type = BootstrapOverlay.TYPE;
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            method.getReturnType() == void.class
                ? null
                : ReflectionUtils.invokeMethod(method, bootstrap, arguments));
  }

  /** Replaces all that has been loaded into the environment. A failure leaves that as it is. */
  synchronized void loadAgain(Object bootstrapContext, DeferredLogFactory logs) {
    ConfigurableEnvironment copy = new EnvironmentCopy(beforeLoading, source -> false);
    load(copy, bootstrapContext, logs);
    Set<String> kept =
        beforeLoading.getPropertySources().stream()
            .map(PropertySource::getName)
            .collect(Collectors.toSet());
    // Spring Boot puts what it loads between the sources that were there and the defaults.
    MutablePropertySources target = original.getPropertySources();
    List<String> names = target.stream().map(PropertySource::getName).toList();
    int defaults = names.indexOf(DefaultPropertiesPropertySource.NAME);
    for (int i = defaults - 1; i >= 0 && !kept.contains(names.get(i)); i--) {
      target.remove(names.get(i));
    }
    copy.getPropertySources().stream()
        .filter(source -> !kept.contains(source.getName()))
        .forEach(source -> target.addBefore(DefaultPropertiesPropertySource.NAME, source));
    original.setActiveProfiles(copy.getActiveProfiles());
    original.setDefaultProfiles(copy.getDefaultProfiles());
  }

  private void load(
      ConfigurableEnvironment copy, Object bootstrapContext, DeferredLogFactory logs) {
    Constructor<ConfigDataEnvironmentPostProcessor> loader =
        ClassUtils.getConstructorIfAvailable(
            ConfigDataEnvironmentPostProcessor.class,
            DeferredLogFactory.class,
            BootstrapOverlay.TYPE);
    BeanUtils.instantiateClass(loader, logs, bootstrapContext)
        .postProcessEnvironment(copy, application);
  }
}
