package dev.balsa.spring.config;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataNotFoundException;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Loads the configuration in place of Spring Boot if the store and a remote import may need each
 * other's values. Spring Boot could neither go on after the other import has failed, nor give it a
 * new client. Only the thread that starts the application uses this.
 *
 * <p>It happens when Spring Boot finds its first location, so that the environment is complete for
 * every processor that follows. Spring Boot then skips all locations.
 */
final class ConfigTakeover {

  /** The property with this object. */
  static final String PROPERTY = "balsa.config-takeover";

  private static final String STAND_IN = "balsa.loaded-configuration";

  private static final Method BOOTSTRAP_CONTEXT =
      ClassUtils.getMethod(ConfigDataLocationResolverContext.class, "getBootstrapContext");

  private final ConfigurableEnvironment environment;
  private final ConfigPreview preview;
  private final OpenSources open;
  private final BootstrapOverlay clients;

  private boolean begun;
  private boolean active;

  // Null until the configuration has been loaded.
  private List<PropertySource<?>> loaded;
  private String activeProfiles;
  private String defaultProfiles;

  /** Spring Boot would ignore it, because its own location is optional. */
  private ConfigDataNotFoundException missing;

  ConfigTakeover(ConfigurableEnvironment environment, ConfigPreview preview, OpenSources open) {
    this.environment = environment;
    this.preview = preview;
    this.open = open;
    this.clients = new BootstrapOverlay(preview.bootstrap());
  }

  /** Returns whether Spring Boot has to skip a location that it has found. */
  boolean covers(ConfigDataLocationResolverContext context, DeferredLogFactory logs) {
    // The loads of this class and of Spring Cloud's bootstrap application have other contexts.
    if (!open.isLoading()
        || !preview.bootstrap().equals(ReflectionUtils.invokeMethod(BOOTSTRAP_CONTEXT, context))) {
      return false;
    }
    if (!begun) {
      begun = true;
      preview.beginLoading();
      active = preview.get().incomplete() && preview.get().importsStore();
      if (active) {
        loadAhead(logs);
      }
    }
    // If only a remote import names the store, Spring Boot has begun, and has to end first.
    active |= open.imports().stream().anyMatch(StoreImport::memberLacksSettings);
    return active;
  }

  private void loadAhead(DeferredLogFactory logs) {
    try {
      load(logs);
    } catch (ConfigDataNotFoundException e) {
      missing = e;
    }
  }

  /** Completes the environment when Spring Boot's own load has ended. */
  void finish(DeferredLogFactory logs) {
    if (!open.finishLoading()) {
      return;
    } else if (missing != null) {
      throw missing;
    } else if (!active) {
      if (settleImports()) {
        preview.loadAgain(preview.bootstrap(), logs);
        settleImports();
      }
      return;
    } else if (loaded == null) {
      load(logs);
    }
    environment.getPropertySources().remove(STAND_IN);
    clients.commit();
  }

  boolean isOf(ConfigurableEnvironment other) {
    return environment.equals(other);
  }

  /** Loads the other imports once, and again only if they have missed stored values. */
  private void load(DeferredLogFactory logs) {
    try {
      loadOthers(logs);
      if (settleImports() || clientsAreOutdated()) {
        loadAgain(logs);
        settleImports();
      }
    } catch (RuntimeException e) {
      clients.discard();
      throw e;
    }
    loaded = SettingsSources.of(environment);
    activeProfiles = String.join(",", environment.getActiveProfiles());
    defaultProfiles = String.join(",", environment.getDefaultProfiles());
  }

  private void loadOthers(DeferredLogFactory logs) {
    try {
      preview.loadAgain(clients.context(), logs);
    } catch (RuntimeException e) {
      open.imports().forEach(StoreImport::afterFailure);
      if (open.imports().stream().allMatch(imported -> imported.missedNames().isEmpty())) {
        throw e;
      }
      loadAgain(logs);
    }
  }

  /** Keeps the clients if it can, because a token may be valid for only one login. */
  private void loadAgain(DeferredLogFactory logs) {
    if (clientsAreOutdated()) {
      clients.discard();
    }
    open.beforeLoadingAgain();
    preview.loadAgain(clients.context(), logs);
  }

  /** Gives the imports their final settings; returns whether the store came too late. */
  private boolean settleImports() {
    open.imports().forEach(imported -> imported.afterLoading(environment));
    List<PropertySource<?>> sources = SettingsSources.of(environment);
    return open.hasDeferredLocation()
        || open.imports().stream()
            .map(StoreImport::missedNames)
            .anyMatch(
                missed ->
                    LoadingProperties.selectFiles(missed, sources)
                        || LoadingProperties.configureConfigClient(missed, sources));
  }

  private boolean clientsAreOutdated() {
    List<PropertySource<?>> sources = SettingsSources.of(environment);
    return open.imports().stream()
        .flatMap(imported -> imported.missedNames().stream())
        .anyMatch(name -> LoadingProperties.configuresClient(name, sources));
  }

  /**
   * Returns what Spring Boot gets for a skipped location. It determines the profiles once more, and
   * must come to the same result, also if the command line names them with a placeholder.
   */
  PropertySource<?> standIn() {
    return new PropertySource<>(STAND_IN) {
      @Override
      public Object getProperty(String name) {
        if (name.equals(StoreImport.VALIDATE_PROFILES)) {
          return false;
        } else if (loaded == null) {
          return null;
        }
        return switch (name) {
          case "spring.profiles.active" -> activeProfiles;
          case "spring.profiles.default" -> defaultProfiles;
          default ->
              Stream.of("spring.profiles", "spring.config").anyMatch(name::startsWith)
                  ? null
                  : loaded.stream()
                      .map(source -> source.getProperty(name))
                      .filter(Objects::nonNull)
                      .findFirst()
                      .orElse(null);
        };
      }
    };
  }
}
