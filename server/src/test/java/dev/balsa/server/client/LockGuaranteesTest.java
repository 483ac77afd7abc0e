package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.TxnRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Locks;
import dev.balsa.client.NamedLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.discovery.Discovery;
import dev.balsa.client.discovery.Registration;
import dev.balsa.client.discovery.ServiceEndpoint;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A holder learns of its loss, every key in a queue has an owner, and a free lock is granted. */
@Timeout(60)
class LockGuaranteesTest extends OnEachServer {

  /** Longer than a test may take, so that no lock is freed by the expiry of its lease. */
  private static final Duration TTL = Duration.ofMinutes(10);

  private FaultInterceptor faults;
  private BalsaClient mine;

  @BeforeEach
  void connectThroughTheInterceptor() {
    faults = new FaultInterceptor();
    mine =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(faults)
            .build();
  }

  @AfterEach
  void disconnectMine() {
    mine.close();
  }

  private Lease lease() {
    return mine.leases().grant(TTL).await();
  }

  private void awaitKeys(String prefix, int count) {
    Eventually.equal(
        (long) count, () -> client.kv().get(Get.prefix(prefix).countOnly()).await().count());
  }

  private long revision() {
    return client.kv().get(Get.key("any")).await().revision();
  }

  @Test
  void aWaitThatTheCallerEndsByCompletingItsReplyLeavesTheQueue() {
    HeldLock held = client.locks().acquire("job", TTL).await();
    Reply<HeldLock> underLease = mine.locks().acquire("job", lease());
    Reply<HeldLock> inSession = mine.locks().acquire("job", TTL);
    Reply<Leadership> campaign = mine.elections().campaign("job", lease(), "me");
    Reply<Optional<HeldLock>> timed = mine.locks().tryAcquire("job", lease(), TTL);
    awaitKeys("job/", 5);
    underLease.completeExceptionally(new TimeoutException()); // as orTimeout does
    inSession.completeExceptionally(new TimeoutException());
    campaign.complete(null); // as completeOnTimeout does
    timed.complete(Optional.empty());
    held.unlock().await();
    assertTrue(client.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
  }

  @Test
  void aRequestThatCommitsAfterTheReleaseDoesNotTakeTheLockAgain() {
    CompletableFuture<TxnRequest> late = faults.delayNextTransaction();
    mine.locks().acquire("job", lease()).await().unlock().await();
    assertTrue(client.raw().write(KVGrpc.getTxnMethod(), late.join()).await().getSucceeded());
    assertTrue(client.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
  }

  @Test
  void ordinaryKeysAreNeitherHoldersNorLeaders() {
    client.kv().put("cart/total", "3").await();
    client.kv().put("cart/1", "an order").await();
    client.kv().put("cart/2", "expires", TTL).await();
    assertEquals(Optional.empty(), mine.elections().leader("cart").await());
    mine.locks().barrier("cart").pass().await(TIMEOUT);
    HeldLock first = mine.locks().tryAcquire("cart", lease()).await().orElseThrow();
    assertEquals(first.key(), mine.elections().leader("cart").await().orElseThrow().key());
    Reply<HeldLock> second = mine.locks().acquire("cart", TTL);
    awaitKeys("cart/", 5);
    client.kv().put("cart/3", "another").await();
    Reply<HeldLock> third = mine.locks().acquire("cart", TTL);
    assertFalse(second.isDone());
    first.unlock().await();
    second.await(TIMEOUT).unlock().await();
    assertTrue(third.await(TIMEOUT).fence() > second.await().fence());
  }

  @Test
  void aHolderIsFoundBehindSeveralPagesOfOrdinaryKeys() {
    for (int batch = 0; batch < 6; batch++) {
      Txn orders = Txn.of();
      for (int i = 0; i < 100; i++) {
        orders = orders.then(Put.of("orders/00" + batch + i, ""));
      }
      client.kv().commit(orders).await();
    }
    HeldLock held = mine.locks().tryAcquire("orders", lease()).await().orElseThrow();
    assertEquals(held.key(), client.elections().leader("orders").await().orElseThrow().key());
    assertEquals(Optional.empty(), client.locks().tryAcquire("orders", TTL, Duration.ZERO).await());
    Reply<HeldLock> next = client.locks().acquire("orders", TTL);
    awaitKeys("orders/", 602);
    assertFalse(next.isDone());
    held.unlock().await();
    assertTrue(next.await(TIMEOUT).fence() > held.fence());
  }

  @Test
  void aFreeLockIsGrantedHoweverShortTheTimeout() {
    Locks locks = mine.locks();
    Lease lease = lease();
    for (Duration timeout : List.of(Duration.ZERO, Duration.ofNanos(1), Duration.ofSeconds(-1))) {
      for (NamedLock each : List.of(locks.lock("a"), locks.semaphore("b", 2), locks.read("c"))) {
        each.tryAcquire(TTL, timeout).await().orElseThrow().unlock().await();
        each.tryAcquire(lease, timeout).await().orElseThrow().unlock().await();
      }
      mine.elections().tryCampaign("d", lease, "", timeout).await().orElseThrow().resign().await();
    }
  }

  @Test
  void anAttemptThatCannotWaitPutsNoKeyThatCouldRefuseAnother() throws InterruptedException {
    NamedLock permits = mine.locks().semaphore("permits", 2);
    NamedLock reading = mine.locks().read("table");
    for (NamedLock each : List.of(mine.locks().lock("job"), permits, permits, reading, reading)) {
      assertTrue(each.tryAcquire(TTL, TIMEOUT).await().isPresent());
    }
    long before = revision();
    assertFalse(mine.locks().reentrant("job", TTL).tryLock());
    assertFalse(mine.locks().reentrant("job", TTL).tryLock(0, MILLISECONDS));
    assertEquals(Optional.empty(), mine.locks().tryAcquire("job", lease()).await());
    for (NamedLock each : List.of(permits, mine.locks().write("table"), mine.locks().read("job"))) {
      assertEquals(Optional.empty(), each.tryAcquire(TTL, Duration.ofNanos(1)).await());
    }
    assertEquals(before, revision());
  }

  @Test
  void simultaneousAttemptsGetAllFreePermitsAndNoMore() {
    List<Reply<Optional<HeldLock>>> attempts = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      attempts.add(mine.locks().semaphore("permits", 5).tryAcquire(TTL, Duration.ZERO));
    }
    assertEquals(5, attempts.stream().filter(each -> each.await().isPresent()).count());
  }

  @Test
  void theEndOfOneCallersContextFailsNoRequest() {
    Lease lease = lease();
    List<Reply<Long>> numbers = new CopyOnWriteArrayList<>();
    Runnable service =
        () -> {
          for (int i = 0; i < 10; i++) {
            try (Context.CancellableContext call = Context.current().withCancellation()) {
              call.run(
                  () -> {
                    Reply<Long> number = mine.kv().counter("hits").incrementAndGet();
                    numbers.add(number);
                    number.await();
                  });
            }
          }
        };
    Stream.generate(() -> CompletableFuture.runAsync(service, task -> new Thread(task).start()))
        .limit(8)
        .toList()
        .forEach(CompletableFuture::join);
    assertEquals(
        LongStream.rangeClosed(1, 80).boxed().toList(),
        numbers.stream().map(Reply::await).sorted().toList());

    Context.CancellableContext ended = Context.current().withCancellation();
    ended.close();
    ended.run(() -> mine.locks().acquire("job", lease).await().unlock().await());
    assertEquals(0, client.kv().get(Get.prefix("job/")).await().count());
  }

  @Test
  void interceptorsSeeTheContextOfAnAdditionThatSharesNoRequest() {
    Context.Key<String> span = Context.key("span");
    List<String> seen = new CopyOnWriteArrayList<>();
    ClientInterceptor tracing =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method.getBareMethodName().equals("Txn")) {
              seen.add(span.get());
            }
            return next.newCall(method, options);
          }
        };
    try (BalsaClient traced =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tracing)
            .build()) {
      for (String each : List.of("first", "second")) {
        Context.current()
            .withValue(span, each)
            .run(() -> traced.kv().counter("hits").incrementAndGet().await());
      }
    }
    assertEquals(List.of("first", "second"), seen);
  }

  @Test
  @Tag("extended")
  void everyKindOfHolderLearnsThatItsKeyWasDeleted() {
    Locks locks = mine.locks();
    FencedLock reentrant = locks.reentrant("a", TTL);
    assertTrue(reentrant.tryLock());
    Lease lease = lease();
    List<Reply<LeaseLostException>> losses =
        List.of(
            reentrant.lost(),
            locks.acquire("b", TTL).await().lost(),
            locks.acquire("c", lease).await().lost(),
            locks.semaphore("d", 2).acquire(TTL).await().lost(),
            locks.read("e").acquire(TTL).await().lost(),
            locks.barrier("f").hold(TTL).await().lost(),
            mine.elections().campaign("g", lease, "me").await().lost());
    HeldLock untouched = locks.acquire("z", lease).await();
    client.kv().delete(Delete.range(KeyRange.between(Bytes.of("a"), Bytes.of("y")))).await();
    client.kv().compact(client.kv().put("later", "").await().revision()).await();
    losses.forEach(each -> assertTrue(each.await(TIMEOUT).getMessage().contains("was deleted")));
    assertFalse(reentrant.isHeldByCurrentThread());
    assertThrows(LeaseLostException.class, reentrant::unlock);
    assertFalse(untouched.lost().isDone());
    assertTrue(lease.isAlive());
  }

  @Test
  @Tag("extended")
  void leaderWorkIsInterruptedAndLeadsAgainAfterItsKeyWasDeleted() throws InterruptedException {
    Semaphore terms = new Semaphore(0);
    LeaderWork.Work work =
        leadership -> {
          terms.release();
          new CountDownLatch(1).await();
        };
    try (LeaderWork running = LeaderWork.start(mine, "boss", "me", TTL, work)) {
      terms.acquire();
      client.kv().delete(Delete.prefix("boss/")).await();
      assertTrue(terms.tryAcquire(TIMEOUT.toMillis(), MILLISECONDS));
      assertFalse(running.ended().toCompletableFuture().isDone());
    }
  }

  @Test
  @Timeout(30)
  void anEndpointWhoseKeyIsDeletedIsRegisteredAgain() {
    ServiceEndpoint here = ServiceEndpoint.at("a:1");
    try (Registration registration =
        new Discovery(mine).register("shop", here, TTL).toCompletableFuture().join()) {
      assertEquals(
          1, client.kv().delete("shop/" + registration.endpoint().name()).await().deleted());
      awaitKeys("shop/", 1);
    }
    assertEquals(0, client.kv().get(Get.prefix("shop/")).await().count());
  }
}
