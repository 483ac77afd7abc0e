package dev.balsa.spring.config;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.PropertySource;

/**
 * Keeps all but local files out of the {@link ConfigPreview}. Also skips a location with a
 * placeholder as long as the store, which may have its value, has not been read, and all locations
 * after a {@link ConfigTakeover}.
 */
final class SkippingResolver
    implements ConfigDataLocationResolver<SkippingResolver.SkippedImport>,
        ConfigDataLoader<SkippingResolver.SkippedImport>,
        Ordered {

  /** The property with the {@link Skipped}, which only the preview has. */
  static final String IN_PREVIEW = "balsa.in-config-preview";

  /** Spring Boot's own schemes, or none. A single letter is a drive. Group 1 is the path. */
  private static final Pattern LOCAL =
      Pattern.compile(
          "(?:resource:)?(?:classpath:|file:|configtree:|env:|(?![a-zA-Z][\\w+.*-]+:))"
              + "(.*?)(?:\\[[^]]*])*");

  /** The kinds of imports that a preview has left out. */
  static final class Skipped {
    boolean store;
    boolean remote;
  }

  /** An import that is left out. */
  static final class SkippedImport extends ConfigDataResource {
    private final List<PropertySource<?>> standIns;

    SkippedImport(List<PropertySource<?>> standIns) {
      this.standIns = standIns;
    }
  }

  private final DeferredLogFactory logs;

  SkippingResolver(DeferredLogFactory logs) {
    this.logs = logs;
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    Binder binder = context.getBinder();
    boolean hasPlaceholder = location.getValue().contains("${");
    BindResult<Skipped> preview = binder.bind(IN_PREVIEW, Skipped.class);
    if (!preview.isBound()) {
      return takeover(context).isPresent()
          || (hasPlaceholder
              && binder
                  .bind(OpenSources.PROPERTY, OpenSources.class)
                  .map(OpenSources::deferLocation)
                  .orElse(false));
    }
    boolean store = location.hasPrefix(StoreResolver.SCHEME);
    boolean remote = !store && !Arrays.stream(location.split()).allMatch(SkippingResolver::isLocal);
    preview.get().store |= store;
    preview.get().remote |= remote;
    return store || remote || hasPlaceholder;
  }

  private Optional<ConfigTakeover> takeover(ConfigDataLocationResolverContext context) {
    return Optional.ofNullable(
            context.getBinder().bind(ConfigTakeover.PROPERTY, ConfigTakeover.class).orElse(null))
        .filter(takeover -> takeover.covers(context, logs));
  }

  /** A pipe, such as standard input, can be read only once. */
  private static boolean isLocal(ConfigDataLocation location) {
    Matcher local = LOCAL.matcher(location.getValue());
    if (!local.matches()) {
      return false;
    }
    File file = new File(local.group(1));
    return !file.exists() || file.isFile() || file.isDirectory();
  }

  @Override
  public List<SkippedImport> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of(
        new SkippedImport(
            takeover(context).stream().<PropertySource<?>>map(ConfigTakeover::standIn).toList()));
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, SkippedImport resource) {
    return new ConfigData(resource.standIns);
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
