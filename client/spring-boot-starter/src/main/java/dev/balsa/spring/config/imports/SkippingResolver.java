package dev.balsa.spring.config.imports;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;

/**
 * Keeps all but local files out of the {@link ConfigPreview}. Also skips a location with a
 * placeholder as long as the store, which may have its value, has not been read, and all locations
 * after a {@link ConfigTakeover}.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
record SkippingResolver(DeferredLogFactory logs)
    implements ConfigDataLocationResolver<ImportResource> {

  /** Spring Boot's own schemes, or none. A single letter is a drive. Group 1 is the path. */
  private static final Pattern LOCAL =
      Pattern.compile(
          "(?:resource:)?(?:classpath:|file:|configtree:|env:|(?![a-zA-Z][\\w+.*-]+:))"
              + "(.*?)(?:\\[[^]]*])*");

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    Binder binder = context.getBinder();
    boolean hasPlaceholder = location.getValue().contains("${");
    var preview = binder.bind(ConfigPreview.PROPERTY, ConfigPreview.Skipped.class);
    if (!preview.isBound()) {
      var open = binder.bind(OpenSources.PROPERTY, OpenSources.class);
      return takeover(context).isPresent()
          || (hasPlaceholder && open.map(OpenSources::deferLocation).orElse(false));
    }
    boolean store = location.hasPrefix(StorePropertySource.SCHEME);
    boolean remote = !store && !Arrays.stream(location.split()).allMatch(SkippingResolver::isLocal);
    preview.get().store |= store;
    preview.get().remote |= remote;
    return store || remote || hasPlaceholder;
  }

  private Optional<ConfigTakeover> takeover(ConfigDataLocationResolverContext context) {
    return ConfigTakeover.of(context).filter(takeover -> takeover.covers(context, logs));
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
  public List<ImportResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    var standIn = takeover(context).stream().<PropertySource<?>>map(ConfigTakeover::standIn);
    return List.of(new ImportResource("skipped " + location, false, standIn::toList));
  }

  @Override
  public List<ImportResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles known) {
    takeover(context).ifPresent(takeover -> takeover.profilesRepeated(known));
    return List.of();
  }
}
