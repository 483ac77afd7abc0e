package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.KeyValue;
import dev.balsa.client.discovery.BalsaNameResolverProvider;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.Registration;
import dev.balsa.client.discovery.RoundRobin;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.discovery.ServiceListener;
import dev.balsa.client.discovery.ServiceWatch;
import dev.balsa.programs.Eventually;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Services register and are found. */
class DiscoveryTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(10);

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  @Test
  void anEndpointIsRegisteredInTheLayoutOfEtcd() throws Exception {
    Discovery discovery = new Discovery(client);
    ServiceEndpoint here = ServiceEndpoint.at("10.0.0.7:80").withMetadata("{\"zone\": 1}");
    Registration registration = get(discovery.register("shop/cart", here, TTL));
    KeyValue stored = client.kv().get("shop/cart/10.0.0.7:80").await().orElseThrow();
    assertEquals(
        "{\"Op\":0,\"Addr\":\"10.0.0.7:80\",\"Metadata\":{\"zone\":1}}", stored.valueText());
    client.kv().put("shop/cart/written-by-go", "{\"Op\":0,\"Addr\":\"a:1\"}").await();
    client.kv().put("shop/cart/no-endpoint", "hello").await();
    assertEquals(
        List.of(here, new ServiceEndpoint("written-by-go", "a:1", "null")),
        get(discovery.list("shop/cart")));
    registration.close();
    assertEquals(1, get(discovery.list("shop/cart")).size());
  }

  @Test
  void aServiceDoesNotGetTheEndpointsOfOneBelowIt() throws Exception {
    Discovery discovery = new Discovery(client);
    ServiceEndpoint shop = ServiceEndpoint.at("http://10.0.0.7/shop");
    ServiceEndpoint cart = ServiceEndpoint.at("10.0.0.8:80");
    try (var _ = get(discovery.register("shop", shop, TTL));
        var _ = get(discovery.register("shop/cart", cart, TTL));
        var balancer = discovery.balance("shop")) {
      assertEquals(List.of(shop), get(discovery.list("shop")));
      assertEquals(List.of(shop), balancer.all());
      assertEquals(List.of(cart), get(discovery.list("shop/cart")));
    }
    ServiceEndpoint ambiguous = new ServiceEndpoint("cart/1", "10.0.0.9:80", "null");
    assertThrows(IllegalArgumentException.class, () -> discovery.register("shop", ambiguous, TTL));
  }

  @Test
  void anEndpointWhoseLeaseIsLostIsRegisteredAgain() throws Exception {
    Discovery discovery = new Discovery(client);
    Duration renewedSoon = Duration.ofSeconds(4);
    Registration registration =
        get(discovery.register("s", ServiceEndpoint.at("a:1"), renewedSoon));
    awaitEveryMember();
    Recorder seen = Recorder.of(client, dev.balsa.client.Watch.prefix("s/"));
    client.leases().revoke(client.kv().get("s/a:1").await().orElseThrow().lease()).await();
    List<String> changes = seen.awaitChanges(2);
    assertEquals("-s/a:1", changes.get(0));
    assertTrue(changes.get(1).startsWith("s/a:1="));
    registration.close();
  }

  @Test
  void endpointsAreReturnedRoundRobinAsTheyChange() throws Exception {
    Discovery discovery = new Discovery(client);
    Registration a = get(discovery.register("s", ServiceEndpoint.at("a:1"), TTL));
    Registration b = get(discovery.register("s", ServiceEndpoint.at("b:1"), TTL));
    try (RoundRobin balance = get(discovery.balance("s").ready())) {
      assertEquals("a:1", balance.next().orElseThrow().address());
      assertEquals("b:1", balance.next().orElseThrow().address());
      assertEquals("a:1", balance.next().orElseThrow().address());
      a.close();
      Eventually.value("one instance", () -> balance.all().size(), seen -> seen <= 1);
      assertEquals("b:1", balance.next().orElseThrow().address());
    }
    b.close();
  }

  @Test
  void aChannelFindsWhatIsRegistered() throws Exception {
    Registration registration =
        get(new Discovery(client).register("kv/store", ServiceEndpoint.at(server.endpoint()), TTL));
    BalsaNameResolverProvider provider = new BalsaNameResolverProvider(client);
    NameResolverRegistry.getDefaultRegistry().register(provider);
    ManagedChannel channel =
        Grpc.newChannelBuilder("etcd:///kv/store", InsecureChannelCredentials.create())
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    try {
      assertEquals(
          1,
          KVGrpc.newBlockingStub(channel)
              .withWaitForReady()
              .withDeadlineAfter(20, TimeUnit.SECONDS)
              .range(
                  RangeRequest.newBuilder()
                      .setKey(
                          com.google.protobuf.ByteString.copyFromUtf8(
                              "kv/store/" + server.endpoint()))
                      .build())
              .getCount());
    } finally {
      channel.shutdownNow();
      NameResolverRegistry.getDefaultRegistry().deregister(provider);
      registration.close();
    }
  }

  /** Who answers so many calls, by number, in ascending order. */
  private static List<Long> responses(ManagedChannel channel, int calls) {
    KVGrpc.KVBlockingStub shops =
        KVGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(TIMEOUT);
    return IntStream.range(0, calls)
        .mapToObj(call -> shops.range(RangeRequest.getDefaultInstance()).getCount())
        .sorted()
        .toList();
  }

  /**
   * Calls until they are spread like this, which takes until the channel knows and is connected.
   */
  private static void awaitResponses(ManagedChannel channel, List<Long> expected) {
    Eventually.equal(expected, () -> responses(channel, expected.size()));
  }

  @Test
  void aChannelBalancesOverAllRegisteredEndpointsAsTheyChange() throws Exception {
    Discovery discovery = new Discovery(client);
    BalsaNameResolverProvider provider = new BalsaNameResolverProvider(client);
    NameResolverRegistry.getDefaultRegistry().register(provider);
    ManagedChannel channel =
        Grpc.newChannelBuilder("etcd:///shop", InsecureChannelCredentials.create())
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    try (Shop one = new Shop(1);
        Shop two = new Shop(2);
        Shop three = new Shop(3)) {
      // Asked before anybody is registered: the call waits for the first.
      var early =
          KVGrpc.newFutureStub(channel).withWaitForReady().range(RangeRequest.getDefaultInstance());
      Registration first = open(discovery, one);
      assertEquals(1, early.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getCount());
      Registration second = open(discovery, two);
      awaitResponses(channel, List.of(1L, 1L, 1L, 2L, 2L, 2L));
      // Others may keep other things beside: whoever cannot be reached is left out.
      client.kv().put("shop/note", "closed on Sundays").await();
      client.kv().put("shop/odd", "{\"Op\":0,\"Addr\":\"no port\"}").await();
      Registration third = open(discovery, three);
      awaitResponses(channel, List.of(1L, 1L, 2L, 2L, 3L, 3L));
      second.close();
      awaitResponses(channel, List.of(1L, 1L, 1L, 3L, 3L, 3L));
      first.close();
      third.close();
      Registration again = open(discovery, two);
      awaitResponses(channel, List.of(2L, 2L, 2L, 2L));
      again.close();
    } finally {
      channel.shutdownNow();
      NameResolverRegistry.getDefaultRegistry().deregister(provider);
    }
  }

  @Test
  void aChannelLearnsOfAllValidEndpointsAtOnce() throws Exception {
    for (String invalid : List.of("127.0.0.1", "127.0.0.1:65536")) {
      get(new Discovery(client).register("many", ServiceEndpoint.at(invalid), TTL));
    }
    for (int i = 0; i < 20; i++) {
      get(new Discovery(client).register("many", ServiceEndpoint.at("127.0.0.1:" + (i + 1)), TTL));
    }
    BlockingQueue<Integer> updates = new LinkedBlockingQueue<>();
    NameResolver resolver =
        new BalsaNameResolverProvider(client)
            .newNameResolver(
                URI.create("etcd:///many"),
                NameResolver.Args.newBuilder()
                    .setDefaultPort(1)
                    .setProxyDetector(address -> null)
                    .setSynchronizationContext(new SynchronizationContext((thread, failure) -> {}))
                    .setServiceConfigParser(
                        new NameResolver.ServiceConfigParser() {
                          @Override
                          public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> raw) {
                            return NameResolver.ConfigOrError.fromConfig(raw);
                          }
                        })
                    .build());
    resolver.start(
        new NameResolver.Listener2() {
          @Override
          public void onResult(NameResolver.ResolutionResult result) {
            updates.add(result.getAddressesOrError().getValue().size());
          }

          @Override
          public void onError(Status failure) {
            updates.add(0);
          }
        });
    assertEquals(20, updates.poll(20, TimeUnit.SECONDS));
    get(new Discovery(client).register("many", ServiceEndpoint.at("127.0.0.1:21"), TTL));
    assertEquals(21, updates.poll(20, TimeUnit.SECONDS));
    resolver.shutdown();
  }

  private static Registration open(Discovery discovery, Shop shop) throws Exception {
    return get(discovery.register("shop", ServiceEndpoint.at(shop.address()), TIMEOUT));
  }

  @Test
  @Timeout(60)
  void aListenerLearnsOfEndpointsThatComeChangeAndGoEvenIfItThrows() throws Exception {
    Discovery discovery = new Discovery(client);
    Registration first = get(discovery.register("s", ServiceEndpoint.at("a:1"), TIMEOUT));
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    ServiceListener listener =
        new ServiceListener() {
          @Override
          public void added(ServiceEndpoint endpoint) {
            seen.add("+" + endpoint.address());
          }

          @Override
          public void removed(ServiceEndpoint endpoint) {
            seen.add("-" + endpoint.address());
            throw new IllegalStateException("thrown by the test");
          }
        };
    ServiceWatch watch = get(discovery.listen("s", listener).ready());
    assertEquals("+a:1", seen.poll());
    client.kv().put("s/no-endpoint", "hello").await();
    for (String address : List.of("b:1", "b:1", "b:2")) {
      client.kv().put("s/b", "{\"Op\":0,\"Addr\":\"" + address + "\"}").await();
    }
    first.close();
    for (String expected : List.of("+b:1", "-b:1", "+b:2", "-a:1")) {
      assertEquals(expected, seen.take());
    }
    watch.close();
    get(watch.ended());
  }
}
