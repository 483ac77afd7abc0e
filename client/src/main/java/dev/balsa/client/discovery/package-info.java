/**
 * Service discovery: services register their endpoints under leases, and clients resolve and watch
 * them. The key layout is that of etcd's naming package ({@code <service>/<name>} holds {@code
 * {"Op":0,"Addr":"host:port","Metadata":…}}), so programs in other languages can use it, too.
 *
 * <pre>{@code
 * Discovery discovery = new Discovery(client);
 * Registration here =
 *     discovery.register("shop/cart", ServiceEndpoint.at("10.0.0.7:8080"), Duration.ofSeconds(10))
 *         .toCompletableFuture().join();
 *
 * // A gRPC channel that balances over all registered endpoints:
 * NameResolverRegistry.getDefaultRegistry().register(new BalsaNameResolverProvider(client));
 * ManagedChannel channel =
 *     Grpc.newChannelBuilder("etcd:///shop/cart", InsecureChannelCredentials.create())
 *         .defaultLoadBalancingPolicy("round_robin").build();
 *
 * // Any other transport:
 * RoundRobin cart = discovery.balance("shop/cart");
 * ServiceEndpoint next = cart.next().orElseThrow();
 * }</pre>
 */
@NullMarked
package dev.balsa.client.discovery;

import org.jspecify.annotations.NullMarked;
