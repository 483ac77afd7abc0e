package dev.balsa.client.discovery;

import dev.balsa.client.env.Recovery;
import dev.balsa.client.recipes.KeyRangeCache;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the endpoints of a service to a {@link ServiceListener} until it is closed. It catches up
 * after an outage or a restore, but may then omit endpoints that came and went meanwhile.
 * Thread-safe.
 */
public final class ServiceWatch implements AutoCloseable {

  private final KeyRangeCache cache;
  private volatile boolean closed;

  ServiceWatch(KeyRangeCache cache, String prefix, ServiceListener listener) {
    this.cache = cache;
    cache.listen(
        (key, before, after) -> {
          Optional<ServiceEndpoint> was = before.flatMap(kv -> Discovery.endpoint(prefix, kv));
          Optional<ServiceEndpoint> is = after.flatMap(kv -> Discovery.endpoint(prefix, kv));
          if (!was.equals(is)) {
            was.ifPresent(endpoint -> report(listener::removed, endpoint));
            is.ifPresent(endpoint -> report(listener::added, endpoint));
          }
        });
  }

  private void report(Consumer<ServiceEndpoint> method, ServiceEndpoint endpoint) {
    if (!closed) {
      Recovery.guard(
          method,
          endpoint,
          thrown ->
              Recovery.log(
                  ServiceWatch.class,
                  "a listener failed on the endpoint " + endpoint.name(),
                  thrown));
    }
  }

  /**
   * Completes when the listener knows the endpoints that were registered at first. Fails if no
   * server answers in time; the watch then keeps trying, and another call waits for the next
   * attempt.
   */
  public CompletionStage<ServiceWatch> ready() {
    return cache.ready().thenApply(loaded -> this);
  }

  /**
   * Completes when the watch has ended: normally if it was closed, otherwise with the reason, such
   * as a missing permission.
   */
  public CompletionStage<@Nullable Void> ended() {
    return cache.ended();
  }

  /** Ends the watch, without waiting for a call of the listener that is under way. */
  @Override
  public void close() {
    closed = true;
    cache.close();
  }
}
