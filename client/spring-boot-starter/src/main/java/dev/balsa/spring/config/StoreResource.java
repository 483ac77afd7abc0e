package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import java.util.Objects;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.ssl.SslBundles;

/** A key prefix that contains configuration. */
final class StoreResource extends ConfigDataResource {

  /** The import as written in the application's configuration. */
  final ConfigDataLocation location;

  final String prefix;
  final BalsaConnectionDetails connection;
  final BalsaProperties cluster;
  final SslBundles bundles;
  final ImportSettings settings;
  final ApplicationProfiles profiles;
  final OpenSources open;

  StoreResource(
      ConfigDataLocation location,
      String prefix,
      BalsaConnectionDetails connection,
      BalsaProperties cluster,
      SslBundles bundles,
      ImportSettings settings,
      ApplicationProfiles profiles,
      OpenSources open) {
    super(location.isOptional());
    this.location = location;
    this.prefix = prefix;
    this.connection = connection;
    this.cluster = cluster;
    this.bundles = bundles;
    this.settings = settings;
    this.profiles = profiles;
    this.open = open;
  }

  /** Returns a new client, which the caller closes. */
  BalsaClient connect() {
    return ClientFactory.settings(connection.client(), cluster, bundles).build();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof StoreResource that
        && prefix.equals(that.prefix)
        && cluster.equals(that.cluster);
  }

  @Override
  public int hashCode() {
    return Objects.hash(prefix, cluster);
  }

  @Override
  public String toString() {
    return "balsa:" + prefix;
  }
}
