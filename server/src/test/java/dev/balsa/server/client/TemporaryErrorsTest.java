package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.WatchGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Observation;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.discovery.BalsaNameResolverProvider;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.RoundRobin;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What follows the store for as long as the application runs outlives an error of one request. */
@BalsaTest
class TemporaryErrorsTest {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final BusyServer busy = new BusyServer();

  private BalsaClient client(EmbeddedBalsa balsa) {
    return balsa.clientBuilder().interceptors(busy).build();
  }

  @Test
  void aCacheIsLoadedAgainAfterACompactionEvenIfTheFirstReadFails(
      EmbeddedBalsa balsa, Faults faults) throws Exception {
    try (BalsaClient client = client(balsa);
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("c/"))) {
      cache.ready().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      busy.refuse(WatchGrpc.getWatchMethod());
      faults.kill(balsa.member(0));
      balsa.member(0).start();
      long last = balsa.client().kv().put("c/a", "1").await().revision();
      balsa.client().kv().put("other", "1").await();
      faults.compact();
      busy.refuse(KVGrpc.getRangeMethod());
      busy.accept(WatchGrpc.getWatchMethod());
      busy.refused.take();
      busy.accept(KVGrpc.getRangeMethod());
      cache.awaitRevision(last).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertEquals("1", cache.get("c/a").orElseThrow().valueText());
    }
  }

  @Test
  void aCacheWhoseMemberIsClosedWhileItLoadsAgainEnds() throws Exception {
    EmbeddedBalsa own = EmbeddedBalsa.start();
    try (BalsaClient client = client(own);
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("c/"))) {
      try (own) {
        cache.ready().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        busy.refuse(WatchGrpc.getWatchMethod());
        own.member(0).stop();
        own.member(0).start();
        own.client().kv().put("c/a", "1").await();
        own.client().kv().compact(own.client().kv().put("other", "1").await().revision()).await();
        busy.refuse(KVGrpc.getRangeMethod());
        busy.accept(WatchGrpc.getWatchMethod());
        busy.refused.take();
      }
      var ended = cache.ended().toCompletableFuture();
      assertThrows(
          ExecutionException.class, () -> ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertThrows(UnavailableException.class, () -> cache.get("c/a"));
    }
  }

  @Test
  @Tag("extended")
  void aCacheAndABalancerThatAreCreatedDuringAnOutageRecover(EmbeddedBalsa balsa) throws Exception {
    ServiceEndpoint shop = ServiceEndpoint.at("a:1");
    new Discovery(balsa.client()).register("shop", shop, TTL).toCompletableFuture().join();
    busy.refuse(KVGrpc.getRangeMethod());
    try (BalsaClient client = client(balsa);
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("shop/"));
        RoundRobin balancer = new Discovery(client).balance("shop")) {
      assertThrows(CompletionException.class, cache.ready().toCompletableFuture()::join);
      assertThrows(CompletionException.class, balancer.ready().toCompletableFuture()::join);
      assertThrows(RetryLaterException.class, cache::snapshot);
      BlockingQueue<Bytes> changed = new LinkedBlockingQueue<>();
      cache.listen((key, before, after) -> changed.add(key));
      busy.accept(KVGrpc.getRangeMethod());
      Bytes key = changed.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertEquals(Set.of(key), cache.ready().toCompletableFuture().join().snapshot().keySet());
      assertEquals(
          List.of(shop),
          balancer
              .ready()
              .exceptionallyCompose(earlier -> balancer.ready())
              .toCompletableFuture()
              .join()
              .all());
    }
  }

  @Test
  void aCacheThatMayNoLongerReadSaysSoInsteadOfReturningOldValues() {
    try (EmbeddedBalsa own = EmbeddedBalsa.start();
        BalsaClient client = client(own);
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("c/"))) {
      cache.ready().toCompletableFuture().join();
      own.client().auth().addUser("root", "secret").await();
      own.client().auth().addRole("root").await();
      own.client().auth().grantRole("root", "root").await();
      own.client().auth().enable().await();
      own.member(0).stop();
      own.member(0).start();
      assertThrows(CompletionException.class, cache.ended().toCompletableFuture()::join);
      assertThrows(NotAllowedException.class, () -> cache.get("c/a"));
    }
  }

  @Test
  void anElectionIsObservedEvenIfTheFirstReadFails(EmbeddedBalsa balsa) throws Exception {
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    try (BalsaClient client = client(balsa);
        Lease mine = client.leases().grant(TTL).await()) {
      client.elections().campaign("boss", mine, "me").await();
      busy.refuse(KVGrpc.getRangeMethod());
      Observation observation =
          client
              .elections()
              .observe("boss", it -> leaders.add(it.map(KeyValue::valueText).orElse("nobody")));
      busy.refused.take();
      busy.accept(KVGrpc.getRangeMethod());
      assertEquals("me", leaders.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      observation.close();
    }
  }

  @Test
  void aChannelFindsItsServiceEvenIfTheFirstReadFails(EmbeddedBalsa balsa) throws Exception {
    try (BalsaClient client = client(balsa);
        Shop shop = new Shop(7)) {
      Discovery discovery = new Discovery(client);
      discovery
          .register("shop", ServiceEndpoint.at(shop.address()), TTL)
          .toCompletableFuture()
          .join();
      BalsaNameResolverProvider provider = new BalsaNameResolverProvider(client);
      NameResolverRegistry.getDefaultRegistry().register(provider);
      busy.refuse(KVGrpc.getRangeMethod());
      ManagedChannel channel =
          Grpc.newChannelBuilder("etcd:///shop", InsecureChannelCredentials.create()).build();
      try {
        var count =
            KVGrpc.newFutureStub(channel)
                .withWaitForReady()
                .range(RangeRequest.getDefaultInstance());
        busy.refused.take();
        busy.accept(KVGrpc.getRangeMethod());
        assertEquals(7, count.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getCount());
      } finally {
        channel.shutdownNow();
        NameResolverRegistry.getDefaultRegistry().deregister(provider);
      }
    }
  }

  @Test
  @Tag("extended")
  void aRegistrationThatFailsLeavesNothingBehind(EmbeddedBalsa balsa) {
    try (BalsaClient client = client(balsa)) {
      busy.refuse(KVGrpc.getPutMethod());
      var registered =
          new Discovery(client)
              .register("shop", ServiceEndpoint.at("a:1"), TTL)
              .toCompletableFuture();
      assertThrows(CompletionException.class, registered::join);
      assertEquals(List.of(), client.leases().list().await());
    }
  }

  /** Refuses calls of chosen methods, as a server does that has too much to do. */
  private static final class BusyServer implements ClientInterceptor {

    private static final Status WHY =
        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: busy with something else");

    private final Set<String> methods = ConcurrentHashMap.newKeySet();
    private final BlockingQueue<String> refused = new LinkedBlockingQueue<>();

    void refuse(MethodDescriptor<?, ?> method) {
      methods.add(method.getFullMethodName());
    }

    void accept(MethodDescriptor<?, ?> method) {
      methods.remove(method.getFullMethodName());
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return methods.contains(method.getFullMethodName())
          ? new RefusedCall<>(method.getFullMethodName())
          : next.newCall(method, options);
    }

    private final class RefusedCall<Q, A> extends ClientCall<Q, A> {
      private final String method;
      private Listener<A> caller;

      private RefusedCall(String method) {
        this.method = method;
      }

      @Override
      public void start(Listener<A> listener, Metadata headers) {
        caller = listener;
      }

      @Override
      public void sendMessage(Q message) {
        Thread answering =
            new Thread(
                () -> {
                  caller.onClose(WHY, new Metadata());
                  if (method.equals(KVGrpc.getRangeMethod().getFullMethodName())) {
                    refused.add(method);
                  }
                });
        answering.start();
      }

      @Override
      public void request(int messages) {
        // there are none
      }

      @Override
      public void cancel(String why, Throwable cause) {
        // it is over already
      }

      @Override
      public void halfClose() {
        // nothing more is read
      }
    }
  }
}
