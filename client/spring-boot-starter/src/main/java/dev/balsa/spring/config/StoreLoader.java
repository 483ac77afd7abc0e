package dev.balsa.spring.config;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;

/** Loads the configuration under a prefix as a property source that follows later changes. */
final class StoreLoader implements ConfigDataLoader<StoreResource> {

  @Override
  public ConfigData load(ConfigDataLoaderContext context, StoreResource resource) {
    return new ConfigData(
        List.of(
            resource
                .open
                .running(resource.prefix)
                .orElseGet(() -> resource.open.loaded(read(resource)))));
  }

  private static StorePropertySource read(StoreResource resource) {
    BalsaClient client = resource.connect();
    KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix(resource.prefix));
    try {
      // A request reports why it fails, while the cache would keep retrying.
      long unused = client.kv().get(Get.key(resource.prefix).countOnly()).await().count();
      cache
          .ready()
          .toCompletableFuture()
          .get(resource.cluster.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw gaveUp(client, resource, e);
    } catch (ExecutionException e) {
      cache.close();
      return withoutContent(client, resource, e.getCause());
    } catch (BalsaException | TimeoutException e) {
      cache.close();
      return withoutContent(client, resource, e);
    }
    return new StorePropertySource(resource, client, cache);
  }

  /** An optional import starts without properties, and gets them when the cluster answers. */
  private static StorePropertySource withoutContent(
      BalsaClient client, StoreResource resource, Throwable cause) {
    if (!resource.location.isOptional()) {
      throw gaveUp(client, resource, cause);
    }
    return new StorePropertySource(resource, client, cause);
  }

  /**
   * The start fails with this exception, unless {@code spring.config.on-not-found} tells Spring
   * Boot to ignore it.
   */
  private static ConfigDataLocationNotFoundException gaveUp(
      BalsaClient client, StoreResource resource, Throwable cause) {
    client.close();
    return new ConfigDataLocationNotFoundException(
        resource.location, "cannot read " + resource + ": " + cause.getMessage(), cause);
  }
}
