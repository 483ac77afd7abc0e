package dev.balsa.spring.config;

import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import dev.balsa.spring.embedded.MemberHolder;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;

/** Resolves {@code balsa:PREFIX} in {@code spring.config.import}. */
final class StoreResolver implements ConfigDataLocationResolver<StoreResource> {

  static final String SCHEME = "balsa:";

  private final ApplicationProfiles profiles = new ApplicationProfiles();

  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(SCHEME);
  }

  @Override
  public List<StoreResource> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    // Without a SpringApplication, there is only what Spring Boot has read so far.
    BindResult<ConfigurableEnvironment> preview =
        context
            .getBinder()
            .bind(ConfigPreview.PROPERTY, ConfigPreview.class)
            .map(found -> found.environment(context));
    Binder binder = preview.map(Binder::get).orElseGet(context::getBinder);
    if (location.isOptional() && MemberHolder.isLeftOut(binder)) {
      return List.of();
    }
    BalsaProperties cluster = binder.bindOrCreate("balsa", BalsaProperties.class);
    String prefix = location.getNonPrefixedValue(SCHEME).strip();
    OpenSources open =
        binder.bind(OpenSources.PROPERTY, OpenSources.class).orElseGet(OpenSources::new);
    BalsaConnectionDetails remote = () -> ClientFactory.at(cluster);
    BalsaConnectionDetails connection =
        open.running(prefix).isPresent()
            ? remote // not used, so a refresh never starts a member for a source that it has
            : binder
                .bind(BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class)
                .orElseGet(
                    () -> MemberHolder.forImport(binder, !location.isOptional()).orElse(remote));
    return List.of(
        new StoreResource(
            location,
            prefix,
            connection,
            cluster,
            EarlyBundle.of(binder, cluster.ssl().bundle()),
            preview.map(ImportSettings::of).orElseGet(() -> new ImportSettings(binder)),
            profiles,
            open));
  }

  /** Adds no resources. The loaded ones select their documents for the active profiles instead. */
  @Override
  public List<StoreResource> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles known) {
    profiles.set(known);
    return List.of();
  }
}
