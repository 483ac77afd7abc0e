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
    if (location.isOptional() && MemberHolder.isLeftOut(context.getBinder())) {
      return List.of();
    }
    BalsaProperties cluster = context.getBinder().bindOrCreate("balsa", BalsaProperties.class);
    String prefix = location.getNonPrefixedValue(SCHEME).strip();
    OpenSources open =
        context
            .getBinder()
            .bind(OpenSources.PROPERTY, OpenSources.class)
            .orElseGet(OpenSources::new);
    BalsaConnectionDetails remote = () -> ClientFactory.at(cluster);
    BalsaConnectionDetails connection =
        open.running(prefix).isPresent()
            ? remote // not used, so a refresh never starts a member for a source that it has
            : context
                .getBinder()
                .bind(BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class)
                .orElseGet(
                    () ->
                        MemberHolder.forImport(context.getBinder(), !location.isOptional())
                            .orElse(remote));
    return List.of(
        new StoreResource(
            location,
            prefix,
            connection,
            cluster,
            EarlyBundle.of(context.getBinder(), cluster.ssl().bundle()),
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
