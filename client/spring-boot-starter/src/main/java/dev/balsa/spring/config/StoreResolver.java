package dev.balsa.spring.config;

import java.util.List;
import java.util.Optional;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.core.env.PropertySource;

/**
 * Resolves {@code balsa:PREFIX} in {@code spring.config.import}. Spring Boot asks twice: before and
 * after it has determined the profiles.
 */
final class StoreResolver implements ConfigDataLocationResolver<StoreResource> {

  static final String SCHEME = "balsa:";

  private final ApplicationProfiles profiles = new ApplicationProfiles();

  /** For configuration that no {@code SpringApplication} loads. */
  private final OpenSources own = new OpenSources();

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(SCHEME);
  }

  @Override
  public List<StoreResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    OpenSources open = open(context);
    List<PropertySource<?>> loaded = SettingsSources.loadedBy(context.getBinder());
    Optional<StoreImport> known = open.find(location);
    known.ifPresent(imported -> imported.whileLoading(loaded));
    StoreImport imported =
        known.orElseGet(
            () -> new StoreImport(location, loaded, preview(context, open), profiles, open));
    return List.of(new StoreResource(imported, location.isOptional()));
  }

  private OpenSources open(ConfigDataLocationResolverContext context) {
    return context.getBinder().bind(OpenSources.PROPERTY, OpenSources.class).orElse(own);
  }

  /** Without a {@code SpringApplication}, there is only what Spring Boot has read so far. */
  private static ConfigPreview.Result preview(
      ConfigDataLocationResolverContext context, OpenSources open) {
    return context
        .getBinder()
        .bind(ConfigPreview.PROPERTY, ConfigPreview.class)
        .map(preview -> open.hasStarted() ? preview.ofRunningApplication() : preview.get())
        .orElse(new ConfigPreview.Result(List.of(), false, true));
  }

  /** Adds no resources. The loaded ones select their documents for the active profiles instead. */
  @Override
  public List<StoreResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles known) {
    profiles.set(known);
    OpenSources open = open(context);
    if (!open.hasStarted()) { // an earlier resolver has created it if the files are loaded again
      open.find(location).ifPresent(imported -> imported.profiles().set(known));
    }
    return List.of();
  }
}
