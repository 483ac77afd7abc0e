package dev.balsa.api;

import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import java.util.Optional;

/**
 * Registers the providers that Balsa needs and gRPC has not found. For Balsa's own packages.
 *
 * <p>Several of gRPC's jars have service files of the same name. A fat jar that was built without
 * merging them has only one of each.
 */
public final class GrpcProviders {

  private GrpcProviders() {}

  /** Call it before building a channel. It never replaces a provider. */
  public static void registerMissing() {
    balancer("pick_first", "io.grpc.internal.PickFirstLoadBalancerProvider");
    balancer("round_robin", "io.grpc.util.SecretRoundRobinLoadBalancerProvider$Provider");
    resolver("dns", "io.grpc.internal.DnsNameResolverProvider");
  }

  private static void balancer(String policy, String className) {
    LoadBalancerRegistry registry = LoadBalancerRegistry.getDefaultRegistry();
    if (registry.getProvider(policy) == null) {
      create(className, LoadBalancerProvider.class).ifPresent(registry::register);
    }
  }

  private static void resolver(String scheme, String className) {
    NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
    if (registry.getProviderForScheme(scheme) == null) {
      create(className, NameResolverProvider.class).ifPresent(registry::register);
    }
  }

  /**
   * Empty if the application has left out that jar; gRPC then names the provider if it needs it.
   */
  private static <T> Optional<T> create(String className, Class<T> type) {
    try {
      return Optional.of(Class.forName(className).asSubclass(type).getConstructor().newInstance());
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "gRPC's service files are missing: merge META-INF/services when you build a shaded jar",
          e);
    }
  }
}
