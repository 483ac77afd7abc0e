package dev.balsa.spring.config;

import java.io.File;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
import org.springframework.core.Ordered;

/**
 * Keeps all but local files out of the {@link ConfigPreview}. Also skips a location with a
 * placeholder as long as the store, which may have its value, has not been read.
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

  /** The remote imports that a preview has left out. */
  static final class Skipped {
    final List<ConfigDataLocation> locations = new ArrayList<>();
  }

  /** An import that is left out. */
  static final class SkippedImport extends ConfigDataResource {}

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    boolean hasPlaceholder = location.getValue().contains("${");
    BindResult<Skipped> preview = context.getBinder().bind(IN_PREVIEW, Skipped.class);
    if (!preview.isBound()) {
      return hasPlaceholder
          && context
              .getBinder()
              .bind(OpenSources.PROPERTY, OpenSources.class)
              .map(OpenSources::deferLocation)
              .orElse(false);
    }
    if (location.hasPrefix(StoreResolver.SCHEME)) {
      return true;
    }
    boolean remote = !Arrays.stream(location.split()).allMatch(SkippingResolver::isLocal);
    if (remote) {
      preview.get().locations.add(location);
    }
    return remote || hasPlaceholder;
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
