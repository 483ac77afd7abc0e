package dev.balsa.spring.config;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The application's configuration as it would be without the store.
 *
 * <p>Spring Boot resolves an import as soon as it finds it. An import in {@code application.yml}
 * would thus miss the endpoints in {@code application-prod.yml}. So the first import lets Spring
 * Boot load all other configuration into a copy of the environment, and takes its settings from
 * there.
 */
final class ConfigPreview {

  /** The property with this object, through which {@link StoreResolver} finds it. */
  static final String PROPERTY = "balsa.config-preview";

  /** The property that is set only in the copy. */
  private static final String IN_PREVIEW = "balsa.in-config-preview";

  private final SpringApplication application;
  private final ConfigurableEnvironment original;

  /** Null until an import needs it. */
  private ConfigurableEnvironment loaded;

  ConfigPreview(SpringApplication application, ConfigurableEnvironment original) {
    this.application = application;
    this.original = original;
  }

  synchronized ConfigurableEnvironment environment(ConfigDataLocationResolverContext context) {
    if (loaded == null) {
      ConfigurableEnvironment copy = new EnvironmentCopy(original, source -> false);
      // The name of a profile may be a placeholder for a stored value.
      Map<String, Object> own = Map.of(IN_PREVIEW, true, "spring.profiles.validate", false);
      copy.getPropertySources().addFirst(new MapPropertySource(IN_PREVIEW, own));
      try {
        load(copy, context);
      } catch (RuntimeException e) { // else Spring Boot blames the store, or skips an optional one
        throw new IllegalStateException(
            "cannot load the other configuration, which the balsa: import reads first: "
                + e.getMessage()
                + ". If that import needs a stored value, move the value out of the store, or mark that import optional:",
            e);
      }
      loaded = copy;
    }
    return loaded;
  }

  /**
   * Shares the bootstrap context, in which other imports keep their clients. That needs reflection,
   * because its type is in another package in Spring Boot 4.
   */
  private void load(ConfigurableEnvironment copy, ConfigDataLocationResolverContext context) {
    Method bootstrap =
        ClassUtils.getMethod(ConfigDataLocationResolverContext.class, "getBootstrapContext");
    Method applyTo =
        ClassUtils.getMethod(
            ConfigDataEnvironmentPostProcessor.class,
            "applyTo",
            ConfigurableEnvironment.class,
            ResourceLoader.class,
            bootstrap.getReturnType(),
            Collection.class);
    ReflectionUtils.invokeMethod(
        applyTo,
        null,
        copy,
        application.getResourceLoader(),
        ReflectionUtils.invokeMethod(bootstrap, context),
        application.getAdditionalProfiles());
  }

  /** An import that the preview leaves out. */
  static final class SkippedImport extends ConfigDataResource {}

  /** Skips the store in the preview, and locations with a placeholder that it may have to fill. */
  static final class SkippingResolver
      implements ConfigDataLocationResolver<SkippedImport>,
          ConfigDataLoader<SkippedImport>,
          Ordered {

    @Override
    public boolean isResolvable(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      return (location.hasPrefix(StoreResolver.SCHEME) || location.getValue().contains("${"))
          && context.getBinder().bind(IN_PREVIEW, Boolean.class).isBound();
    }

    @Override
    public List<SkippedImport> resolve(
        ConfigDataLocationResolverContext context, ConfigDataLocation location) {
      return List.of(new SkippedImport());
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, SkippedImport resource) {
      return ConfigData.EMPTY;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }
  }
}
