package dev.balsa.client.discovery;

import dev.balsa.client.Bytes;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A round-robin balancer over the endpoints of a service, for transports without load balancing of
 * their own.
 *
 * <pre>{@code
 * RoundRobin cart = discovery.balance("cart").ready().toCompletableFuture().join();
 * String address = cart.next().orElseThrow().address();
 * }</pre>
 */
public final class RoundRobin implements AutoCloseable {

  private final KeyRangeCache cache;
  private final EndpointTable endpoints;
  private final AtomicInteger nextIndex = new AtomicInteger();
  private volatile boolean loaded;

  RoundRobin(KeyRangeCache cache, String prefix) {
    this.cache = cache;
    endpoints = new EndpointTable(prefix);
    cache.listen(endpoints);
  }

  /** Completes when the endpoints are loaded. */
  public CompletionStage<RoundRobin> ready() {
    return cache.ready().thenApply(loaded -> this);
  }

  /** Returns the next of {@link #all}; empty while none is registered. */
  public Optional<ServiceEndpoint> next() {
    List<ServiceEndpoint> now = all();
    return now.isEmpty()
        ? Optional.empty()
        : Optional.of(now.get((nextIndex.getAndIncrement() & Integer.MAX_VALUE) % now.size()));
  }

  /** Returns all registered endpoints. It waits and throws like {@link KeyRangeCache#get}. */
  public List<ServiceEndpoint> all() {
    var unused = cache.get(Bytes.EMPTY);
    if (!loaded) { // the table, which is a listener, may still be catching up
      cache.awaitRevision(cache.revision()).toCompletableFuture().join();
      loaded = true;
    }
    return endpoints.all();
  }

  @Override
  public void close() {
    cache.close();
  }
}
