package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.api.TxnResponse;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.NamedLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks whose prefix has other keys, with large values. */
@Timeout(120)
class LockNeighboursTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(5);
  private static final int VALUE_BYTES = 20_000;

  private final AtomicLong largestResponse = new AtomicLong();
  private final AtomicLong leaseComparisons = new AtomicLong();

  @BeforeEach
  void resetCounts() {
    largestResponse.set(0);
    leaseComparisons.set(0);
  }

  private BalsaClient connect(boolean omitsLeases) {
    return BalsaClient.builder()
        .endpoints(server.endpoints())
        .requestTimeout(MAX_REQUEST)
        .interceptors(new Responses(omitsLeases))
        .build();
  }

  private void putOrders(int count) {
    Txn orders = Txn.of();
    for (int i = 0; i < count; i++) {
      orders = orders.then(Put.of("orders/" + i, "x".repeat(VALUE_BYTES)));
    }
    client.kv().commit(orders).await();
  }

  private void awaitKeys(int count) {
    Eventually.equal(
        (long) count, () -> client.kv().get(Get.prefix("orders/").countOnly()).await().count());
  }

  /** Takes each kind of lock when it is free, and when a writer holds it. */
  private void takeEachKind(BalsaClient locking, int orders) {
    putOrders(orders);
    for (NamedLock lock :
        List.of(
            locking.locks().lock("orders"),
            locking.locks().read("orders"),
            locking.locks().semaphore("orders", 1))) {
      lock.tryAcquire(TTL, Duration.ZERO).await().orElseThrow().unlock().await();
      HeldLock writer = locking.locks().write("orders").acquire(TTL).await();
      assertEquals(Optional.empty(), lock.tryAcquire(TTL, Duration.ZERO).await());
      awaitKeys(orders + 1);
      Reply<HeldLock> waiting = lock.acquire(TTL);
      awaitKeys(orders + 2);
      assertFalse(waiting.isDone());
      writer.unlock().await();
      waiting.await().unlock().await();
    }
    HeldLock reader = locking.locks().read("orders").acquire(TTL).await();
    locking.locks().read("orders").acquire(TTL).await().unlock().await();
    reader.unlock().await();
  }

  @Test
  void noKindOfLockReadsTheirValues() {
    try (BalsaClient locking = connect(false)) {
      takeEachKind(locking, 10);
      takeEachKind(locking, 70);
    }
    assertTrue(largestResponse.get() < VALUE_BYTES, largestResponse + " bytes");
  }

  /** etcd and older releases load all values of a range to compare its leases. */
  @Test
  void readersAndSemaphoresCompareNoLeasesOfManyNeighbours() {
    putOrders(70);
    try (BalsaClient locking = connect(true)) {
      for (NamedLock lock :
          List.of(locking.locks().read("orders"), locking.locks().semaphore("orders", 2))) {
        lock.tryAcquire(TTL, Duration.ZERO).await().orElseThrow().unlock().await();
      }
    }
    assertEquals(0, leaseComparisons.get());
  }

  @Test
  void locksExcludeEachOtherIfTheServerOmitsLeasesFromReadsOfKeys() {
    try (BalsaClient locking = connect(true)) {
      takeEachKind(locking, 0);
      takeEachKind(locking, 10);
      takeEachKind(locking, 70);
    }
  }

  /** Measures unary responses, and can change them to those of etcd 3.7. */
  private final class Responses implements ClientInterceptor {
    private final boolean omitsLeases;

    Responses(boolean omitsLeases) {
      this.omitsLeases = omitsLeases;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      if (method.getType() != MethodDescriptor.MethodType.UNARY) {
        return next.newCall(method, options);
      }
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        private volatile Q request;

        @Override
        public void sendMessage(Q message) {
          request = message;
          if (message instanceof TxnRequest txn) {
            leaseComparisons.addAndGet(
                txn.getCompareList().stream().filter(each -> each.hasLease()).count());
          }
          super.sendMessage(message);
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                @SuppressWarnings("unchecked") // the response keeps its type
                public void onMessage(A message) {
                  largestResponse.accumulateAndGet(
                      ((MessageLite) message).getSerializedSize(), Math::max);
                  super.onMessage(omitsLeases ? (A) asOfEtcd37(request, message) : message);
                }
              },
              headers);
        }
      };
    }
  }

  private static Object asOfEtcd37(Object request, Object response) {
    if (request instanceof RangeRequest range && range.getKeysOnly()) {
      RangeResponse.Builder changed = ((RangeResponse) response).toBuilder();
      changed.getKvsBuilderList().forEach(kv -> kv.clearLease());
      return changed.build();
    }
    return request instanceof TxnRequest txn
        ? withoutLeases(txn, (TxnResponse) response)
        : response;
  }

  private static TxnResponse withoutLeases(TxnRequest request, TxnResponse response) {
    List<RequestOp> ops =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    TxnResponse.Builder changed = response.toBuilder();
    for (int i = 0; i < ops.size(); i++) {
      if (ops.get(i).getRequestRange().getKeysOnly()) {
        changed
            .getResponsesBuilder(i)
            .getResponseRangeBuilder()
            .getKvsBuilderList()
            .forEach(kv -> kv.clearLease());
      }
    }
    return changed.build();
  }
}
