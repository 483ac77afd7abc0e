package dev.balsa.client.discovery;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.env.RetriedFunction;
import dev.balsa.client.recipes.KeyRangeCache;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Registers and resolves endpoints of services. Thread-safe.
 *
 * <p>The services {@code shop} and {@code shop/cart} are independent here, although etcd's own
 * clients find the endpoints of both under {@code shop}. For that, the name of an endpoint has no
 * slash, unless it is its address. A service whose keys would lie inside a map of this client, or
 * among those of a lock or an election, is refused with an {@link IllegalArgumentException}.
 *
 * <pre>{@code
 * Discovery discovery = new Discovery(client);
 * ServiceEndpoint here = ServiceEndpoint.at("10.0.0.7:8080");
 * discovery.register("cart", here, Duration.ofSeconds(10))
 *     .thenAccept(registration -> stopWith(registration));
 * discovery.list("cart").thenAccept(endpoints -> show(endpoints));
 * }</pre>
 */
public final class Discovery {

  private final BalsaClient client;

  /**
   * Creates a discovery that uses a client. Close the client only after the registrations, watches
   * and balancers created here.
   */
  public Discovery(BalsaClient client) {
    this.client = client;
  }

  /**
   * Registers an endpoint until the registration is closed or the process ends. If the lease is
   * lost or the key is deleted, the endpoint is registered again.
   *
   * @param ttl how long the endpoint stays registered after its process died
   * @throws IllegalArgumentException if the endpoint's name has a slash, and is not its address
   */
  public CompletionStage<Registration> register(
      String service, ServiceEndpoint endpoint, Duration ttl) {
    RetriedFunction.refuseWrite();
    if (!isOwn(endpoint)) {
      throw new IllegalArgumentException(
          ("the endpoint \"%s\" would look like one of another service below \"%s\": give it a name"
                  + " without a slash, or its address as its name")
              .formatted(endpoint.name(), service));
    }
    return new Registration(client, claim(service) + endpoint.name(), endpoint, ttl).begin();
  }

  /** Returns the currently registered endpoints, sorted by name. */
  public CompletionStage<List<ServiceEndpoint>> list(String service) {
    String prefix = claim(service);
    return client
        .kv()
        .get(Get.prefix(prefix))
        .thenApply(
            found ->
                found.kvs().stream()
                    .map(kv -> endpoint(prefix, kv))
                    .flatMap(Optional::stream)
                    .toList());
  }

  /** Returns a round-robin balancer that follows changes of the registered endpoints. */
  public RoundRobin balance(String service) {
    return new RoundRobin(follow(service), prefix(service));
  }

  /**
   * Tells a listener of the registered endpoints, and then of those that come and go. It is called
   * on the client's executor, or for the first endpoints on this thread.
   */
  public ServiceWatch listen(String service, ServiceListener listener) {
    Objects.requireNonNull(listener, "listener");
    return new ServiceWatch(follow(service), prefix(service), listener);
  }

  KeyRangeCache follow(String service) {
    return KeyRangeCache.follow(client, KeyRange.prefix(claim(service)));
  }

  /** Returns the prefix of a service, unless this client has given it another owner. */
  private String claim(String service) {
    KeyClaims.of(client).addRecipe("service", service, prefix(service));
    return prefix(service);
  }

  static String prefix(String service) {
    return service + "/";
  }

  /** Returns the endpoint that a key holds; empty if it holds something else. */
  static Optional<ServiceEndpoint> endpoint(String prefix, KeyValue kv) {
    return ServiceEndpoint.parse(kv.keyText().substring(prefix.length()), kv.valueText())
        .filter(Discovery::isOwn);
  }

  /**
   * Whether an endpoint's name, which follows the service's in its key, leads to no other service.
   */
  private static boolean isOwn(ServiceEndpoint endpoint) {
    return !endpoint.name().contains("/") || endpoint.name().equals(endpoint.address());
  }
}
