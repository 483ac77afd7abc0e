package dev.balsa.spring.config;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.boot.DefaultPropertiesPropertySource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ResourceLoader;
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

  /** Reflection, because the type of the bootstrap context is in another package in Boot 4. */
  private static final Method BOOTSTRAP_CONTEXT =
      ClassUtils.getMethod(ConfigDataLocationResolverContext.class, "getBootstrapContext");

  /** What a preview has left out, and may have further settings. */
  enum Pending {
    NOTHING,

    /** Only Spring Cloud's config server, which can be asked again with stored values. */
    CONFIG_SERVER,

    /** Imports that may need stored values the first time, such as Vault's. */
    OTHERS;

    static Pending of(List<ConfigDataLocation> skipped) {
      if (skipped.isEmpty()) {
        return NOTHING;
      }
      return skipped.stream().allMatch(each -> each.hasPrefix("configserver:"))
          ? CONFIG_SERVER
          : OTHERS;
    }
  }

  /**
   * The result of a preview.
   *
   * @param sources in their order of precedence
   */
  record Result(List<PropertySource<?>> sources, Pending pending) {}

  private final SpringApplication application;
  private final ConfigurableEnvironment original;

  // Null until an import needs the preview. Guarded by this.
  private Result result;
  private ConfigurableEnvironment beforeLoading;
  private Object bootstrap;

  ConfigPreview(SpringApplication application, ConfigurableEnvironment original) {
    this.application = application;
    this.original = original;
  }

  boolean isOf(ConfigurableEnvironment environment) {
    return original.equals(environment);
  }

  synchronized Result get(ConfigDataLocationResolverContext context) {
    if (result == null) {
      beforeLoading = new EnvironmentCopy(original, source -> false);
      bootstrap = ReflectionUtils.invokeMethod(BOOTSTRAP_CONTEXT, context);
      result = preview();
    }
    return result;
  }

  /** Returns what a refresh cannot see yet: all that the running application has loaded. */
  Result ofRunningApplication() {
    return new Result(SettingsSources.withoutStore(original), Pending.NOTHING);
  }

  private Result preview() {
    ConfigurableEnvironment copy = new EnvironmentCopy(original, source -> false);
    SkippingResolver.Skipped skipped = new SkippingResolver.Skipped();
    // The name of a profile may be a placeholder for a stored value.
    Map<String, Object> own =
        Map.of(SkippingResolver.IN_PREVIEW, skipped, StoreImport.VALIDATE_PROFILES, false);
    copy.getPropertySources().addFirst(new MapPropertySource(PROPERTY, own));
    try {
      load(copy, readOnly(bootstrap));
    } catch (RuntimeException e) {
      // An import may activate another profile. If not, Spring Boot meets this error and reports
      // it.
      return new Result(List.of(), Pending.OTHERS);
    }
    copy.getPropertySources().remove(PROPERTY);
    return new Result(SettingsSources.withoutStore(copy), Pending.of(skipped.locations));
  }

  /**
   * Other resolvers may need the bootstrap context when they are created, but must not change it.
   */
  private static Object readOnly(Object bootstrap) {
    Class<?> type = BOOTSTRAP_CONTEXT.getReturnType();
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            method.getReturnType() == void.class
                ? null
                : ReflectionUtils.invokeMethod(method, bootstrap, arguments));
  }

  /**
   * Replaces all that Spring Boot has loaded into the environment, because the store was read too
   * late to name its profiles and imports.
   */
  synchronized void loadAgain() {
    ConfigurableEnvironment copy = new EnvironmentCopy(beforeLoading, source -> false);
    load(copy, bootstrap);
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

  private void load(ConfigurableEnvironment copy, Object bootstrapContext) {
    Method applyTo =
        ClassUtils.getMethod(
            ConfigDataEnvironmentPostProcessor.class,
            "applyTo",
            ConfigurableEnvironment.class,
            ResourceLoader.class,
            BOOTSTRAP_CONTEXT.getReturnType(),
            Collection.class);
    ReflectionUtils.invokeMethod(
        applyTo,
        null,
        copy,
        application.getResourceLoader(),
        bootstrapContext,
        application.getAdditionalProfiles());
  }
}
