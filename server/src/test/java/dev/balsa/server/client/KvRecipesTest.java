package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.RangeScan;
import dev.balsa.client.SharedCounter;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The counter and the scan. */
@Timeout(120)
class KvRecipesTest extends OnEachServer {

  private static final int THREADS = 64;
  private static final int EACH = 5;

  /** Counts transactions, and turns the response to one of them into a broken connection. */
  private static final class Transactions implements ClientInterceptor {
    final AtomicInteger sent = new AtomicInteger();
    volatile int lose;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      ClientCall<Q, A> call = next.newCall(method, options);
      if (method != KVGrpc.getTxnMethod() || sent.incrementAndGet() != lose) {
        return call;
      }
      return new SimpleForwardingClientCall<>(call) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  super.onClose(Status.UNAVAILABLE, trailers);
                }
              },
              headers);
        }
      };
    }
  }

  private BalsaClient.Builder builder() {
    return BalsaClient.builder().endpoints(server.endpoints()).requestTimeout(MAX_REQUEST);
  }

  /** Checks that every increment has a result of its own; returns the attempts per increment. */
  private double increment(int clients) throws Exception {
    Transactions transactions = new Transactions();
    List<BalsaClient> all = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      for (int i = 0; i < clients; i++) {
        all.add(builder().interceptors(transactions).build());
      }
      List<Callable<Long>> increments = new ArrayList<>();
      for (int i = 0; i < THREADS * EACH; i++) {
        SharedCounter counter = all.get(i % clients).kv().counter("hits");
        increments.add(() -> counter.incrementAndGet().await());
      }
      List<Long> results = new ArrayList<>();
      for (Future<Long> each : threads.invokeAll(increments)) {
        results.add(each.get());
      }
      assertEquals(
          LongStream.rangeClosed(1, THREADS * EACH).boxed().toList(),
          results.stream().sorted().toList());
    } finally {
      threads.shutdownNow();
      all.forEach(BalsaClient::close);
    }
    assertEquals(THREADS * EACH, client.kv().counter("hits").get().await());
    double attempts = (double) transactions.sent.get() / (THREADS * EACH);
    System.out.printf("%s, %d clients: %.3f attempts per increment%n", kind, clients, attempts);
    return attempts;
  }

  @Test
  void theThreadsOfOneClientNeedAtMostOneAttemptPerIncrement() throws Exception {
    assertTrue(increment(1) <= 1);
  }

  @Test
  void severalClientsSpreadOverSeveralKeys() throws Exception {
    assertTrue(increment(Integer.getInteger("counter.clients", 8)) < 3);
  }

  @Test
  void anAdditionWhoseResponseIsLostCountsOnce() {
    Transactions transactions = new Transactions();
    transactions.lose = 2;
    try (BalsaClient unlucky = builder().interceptors(transactions).build()) {
      SharedCounter counter = unlucky.kv().counter("stock");
      assertEquals(10, counter.addAndGet(10).await());
      if (kind == Server.ETCD) {
        assertThrows(OutcomeUnknownException.class, () -> counter.addAndGet(-3).await());
      } else {
        assertEquals(7, counter.addAndGet(-3).await());
      }
      assertEquals(8, counter.incrementAndGet().await());
    }
  }

  @Test
  void aCounterWithAForeignValueSaysSoAndDoesNotCount() {
    client.kv().put("hits#/7", "seven").await();
    SharedCounter counter = client.kv().counter("hits");
    var refused = assertThrows(InvalidRequestException.class, counter.incrementAndGet()::await);
    assertTrue(refused.getMessage().contains("hits#/7"), refused.getMessage());
    client.kv().delete("hits#/7").await();
    assertEquals(0, counter.get().await());
    assertEquals(1, counter.incrementAndGet().await());
  }

  @Test
  void countersAndLocksWithRelatedNamesAreIndependent() {
    assertEquals(1, client.kv().counter("orders/7").incrementAndGet().await());
    assertEquals(1, client.kv().counter("orders").incrementAndGet().await());
    assertTrue(client.locks().reentrant("orders", Duration.ofMinutes(1)).tryLock());
    assertEquals(1, client.kv().counter("orders").get().await());
    assertThrows(IllegalArgumentException.class, () -> client.kv().counter("orders#/7"));
  }

  private static List<String> keys(RangeScan scan) {
    return scan.stream().map(KeyValue::keyText).toList();
  }

  @Test
  void aScanReadsAllPagesAtOneRevision() {
    List<String> keys = List.of("a", "a\0", "a\0\0", "b", "c", "d");
    client.kv().put("outside", "x").await();
    try (BalsaClient inside = builder().namespace("app/").build()) {
      keys.forEach(key -> inside.kv().put(key, "old").await());
      Get all = Get.range(KeyRange.all());
      RangeScan scan = inside.kv().scan(all, 2).await();
      inside.kv().delete("c").await();
      inside.kv().put("bb", "new").await();
      inside.kv().put("d", "new").await();
      assertEquals(keys, keys(scan));
      assertTrue(scan.stream().allMatch(each -> each.valueText().equals("old")));
      Get then = all.atRevision(scan.revision());
      assertEquals(keys.subList(0, 5), keys(inside.kv().scan(then.limit(5), 2).await()));
      assertEquals(keys, keys(inside.kv().scan(then.keysOnly().serializable(), 1).await()));
      Get changed = all.modifiedWithin(scan.revision() + 1, 0);
      assertEquals(List.of("bb", "d"), keys(inside.kv().scan(changed, 1).await()));
      assertEquals(List.of("a"), keys(inside.kv().scan(Get.key("a"), 1).await()));
      assertFalse(inside.kv().scan(Get.prefix("z")).await().iterator().hasNext());
    }
  }

  @Test
  void aScanFailsRatherThanMixRevisionsOrOrders() {
    client.kv().put("a", "1").await();
    client.kv().put("b", "1").await();
    Iterator<KeyValue> keys = client.kv().scan(Get.prefix(""), 1).await().iterator();
    client.kv().compact(client.kv().put("b", "2").await().revision()).await();
    assertEquals("a", keys.next().keyText());
    assertThrows(CompactedException.class, keys::hasNext);
    assertThrows(
        IllegalArgumentException.class,
        () -> client.kv().scan(Get.prefix("").descending(Get.SortBy.KEY)).await());
  }
}
