package dev.balsa.spring.config.imports;

import dev.balsa.client.env.KeyClaims;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.env.PropertySource;

/**
 * Resolves {@code balsa:PREFIX} in {@code spring.config.import}. Spring Boot asks twice: before and
 * after it has determined the profiles.
 */
final class StoreResolver implements ConfigDataLocationResolver<ImportResource> {
  private final OpenSources open;
  private final DeferredLogFactory logs;

  /** Null until Spring Boot has determined them. */
  private Profiles profiles;

  StoreResolver(Binder binder, DeferredLogFactory logs) {
    this.open = binder.bind(OpenSources.PROPERTY, OpenSources.class).orElseGet(OpenSources::new);
    this.logs = logs;
  }

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(StorePropertySource.SCHEME);
  }

  @Override
  public List<ImportResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    BootApi unused = new BootApi(); // fails if Spring Boot is not as expected
    KeyClaims.requireSeparator(
        "configuration import",
        location.getNonPrefixedValue(StorePropertySource.SCHEME).strip(),
        "with the one that your keys have there");
    List<PropertySource<?>> loaded = SettingsSources.loadedBy(context.getBinder());
    open.find(location).ifPresent(imported -> imported.whileLoading(loaded));
    Optional<ConfigTakeover> takeover = ConfigTakeover.of(context);
    // Without a SpringApplication, there is only what Spring Boot has read so far.
    ConfigPreview.Result preview = takeover.map(ConfigTakeover::preview).orElse(ConfigPreview.NONE);
    Supplier<List<PropertySource<?>>> load =
        () -> {
          StoreImport imported =
              open.find(location).orElseGet(() -> open.load(location, loaded, preview, profiles));
          takeover.ifPresent(found -> found.lookAheadForMember(logs));
          return List.of(imported);
        };
    return List.of(
        new ImportResource(StoreConnection.nameOf(location), location.isOptional(), load));
  }

  /** Adds no resources. The loaded ones select their documents for the active profiles instead. */
  @Override
  public List<ImportResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles known) {
    profiles = known;
    open.find(location).ifPresent(imported -> imported.selectDocuments(known, open.hasStarted()));
    return List.of();
  }
}
