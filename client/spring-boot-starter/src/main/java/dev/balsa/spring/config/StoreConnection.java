package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.spring.BalsaConnectionDetails;
import dev.balsa.spring.BalsaProperties;
import dev.balsa.spring.ClientFactory;
import dev.balsa.spring.embedded.MemberHolder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;

/**
 * The way to the keys of an import in one store.
 *
 * @param location the import as written in the application's configuration
 * @param toMember whether the store is that of the application's own member
 */
record StoreConnection(
    ConfigDataLocation location,
    BalsaConnectionDetails details,
    BalsaProperties cluster,
    SslBundles bundles,
    boolean toMember) {

  /** Starts the application's member, if it has one. */
  static StoreConnection of(ConfigDataLocation location, Binder settings) {
    BalsaProperties cluster = settings.bindOrCreate("balsa", BalsaProperties.class);
    Optional<BalsaConnectionDetails> test = testServer(settings);
    Optional<BalsaConnectionDetails> member =
        test.isPresent()
            ? Optional.empty()
            : MemberHolder.forImport(settings, !location.isOptional());
    return new StoreConnection(
        location,
        test.or(() -> member).orElse(() -> ClientFactory.at(cluster)),
        cluster,
        EarlyBundle.of(settings, cluster.ssl().bundle()),
        member.isPresent());
  }

  static Optional<BalsaConnectionDetails> testServer(Binder settings) {
    return Optional.ofNullable(
        settings
            .bind(BalsaConnectionDetails.EARLY_PROPERTY, BalsaConnectionDetails.class)
            .orElse(null));
  }

  static String prefixOf(ConfigDataLocation location) {
    return location.getNonPrefixedValue(StoreResolver.SCHEME).strip();
  }

  String prefix() {
    return prefixOf(location);
  }

  /** Returns a new client, which the caller closes. */
  BalsaClient connect() {
    return ClientFactory.settings(details.client(), cluster, bundles).build();
  }

  /** Whether a server listens at the default endpoint. A request would wait for one instead. */
  boolean defaultEndpointListens() {
    URI endpoint = URI.create(cluster.endpoints().get(0));
    try (Socket probe = new Socket()) {
      probe.connect(
          new InetSocketAddress(endpoint.getHost(), endpoint.getPort()),
          Math.toIntExact(cluster.connectTimeout().toMillis()));
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  /** Returns the keys as a property source that follows later changes. */
  StorePropertySource read(ApplicationProfiles profiles, OpenSources open) {
    BalsaClient client = connect();
    KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix(prefix()));
    Throwable failure;
    try {
      // A request reports why it fails, while the cache would keep retrying.
      long unused = client.kv().get(Get.key(prefix()).countOnly()).await().count();
      cache
          .ready()
          .toCompletableFuture()
          .get(cluster.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
      return new StorePropertySource(this, profiles, open, client, cache);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw gaveUp(client, e);
    } catch (ExecutionException e) {
      failure = e.getCause();
    } catch (BalsaException | TimeoutException e) {
      failure = e;
    }
    cache.close();
    if (!location.isOptional()) {
      throw gaveUp(client, failure);
    }
    // An optional import starts without properties, and gets them when the cluster answers.
    return new StorePropertySource(this, profiles, open, client, failure);
  }

  /**
   * The start fails with this exception, unless {@code spring.config.on-not-found} tells Spring
   * Boot to ignore it.
   */
  private ConfigDataLocationNotFoundException gaveUp(BalsaClient client, Throwable cause) {
    client.close();
    return new ConfigDataLocationNotFoundException(
        location, "cannot read " + this + ": " + cause.getMessage(), cause);
  }

  @Override
  public String toString() {
    return StoreResolver.SCHEME + prefix();
  }
}
