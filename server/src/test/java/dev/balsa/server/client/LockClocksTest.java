package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.server.client.FaultInterceptor.Step;
import dev.balsa.testkit.BalsaTest;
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
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The times after which a holder learns of its loss, on clocks that the test advances. */
@BalsaTest
@Timeout(60)
class LockClocksTest {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ManualClocks clocks = new ManualClocks();
  private final FaultInterceptor faults = new FaultInterceptor();
  private final RequestTap tap = new RequestTap();
  private final ResponseDelays delays = new ResponseDelays();
  private BalsaClient client;
  private BalsaClient other;

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    BalsaClient.Builder builder = balsa.clientBuilder().interceptors(faults, tap, delays);
    clocks.applyTo(builder);
    client = builder.build();
    other = balsa.client();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private void advanceMillis(long millis) {
    clocks.advance(Duration.ofMillis(millis));
  }

  private static void awaitMoreThan(Duration remaining, Lease lease) {
    Eventually.value("a renewal", lease::remaining, left -> left.compareTo(remaining) > 0);
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "START", "SEND", "RECEIVE"})
  void aLeaseIsRenewedAfterARenewalHasThrown(Step step) {
    Lease lease = client.leases().grant(Duration.ofSeconds(6)).await();
    CompletableFuture<Void> thrown = faults.throwOnce("LeaseKeepAlive", step);
    advanceMillis(2_100);
    awaitMoreThan(Duration.ofSeconds(5), lease);
    assertTrue(thrown.isDone());
  }

  @Test
  void aLeaseThatExpiredWhileTheMachineSleptIsLostAsSoonAsTheServerAnswers() {
    Lease lease = client.leases().grant(TTL).await();
    other.leases().revoke(lease.id()).await();
    clocks.jump(TTL);
    assertFalse(lease.isAlive());
    advanceMillis(100);
    assertTrue(lease.lost().await(TIMEOUT).getMessage().contains("has expired"));
  }

  @Test
  void aHolderThatWakesUpWithoutAServerLosesItsLockWithin600Milliseconds() {
    FencedLock lock = client.locks().reentrant("job", TTL);
    assertTrue(lock.tryLock());
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    clocks.jump(TTL);
    assertFalse(lock.isHeldByCurrentThread());
    advanceMillis(600);
    assertTrue(lock.lost().await(TIMEOUT).getMessage().contains("could not be renewed"));
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 33, 86_400_000})
  void aSleepIsNoticedAfterTheWallClockWasSetBack(long millis) {
    Lease lease = client.leases().grant(TTL).await();
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    clocks.jump(Duration.ofMillis(-millis));
    advanceMillis(100);
    assertTrue(lease.isAlive());
    clocks.jump(TTL.minusMillis(100));
    assertFalse(lease.isAlive());
  }

  @Test
  void aSleepDuringAGrantIsNoticedAfterTheWallClockWasSetBack() throws InterruptedException {
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    Lease lease = grantWhile(() -> setBackAndSleep(TTL.dividedBy(2)));
    assertEquals(TTL.dividedBy(2).minusMillis(100), lease.remaining());
  }

  @Test
  void aSleepDuringARenewalIsNoticedAfterTheWallClockWasSetBack() throws InterruptedException {
    Lease lease = client.leases().grant(TTL).await();
    BlockingQueue<Runnable> response = delays.hold("LeaseKeepAlive");
    clocks.advance(TTL.dividedBy(3));
    Runnable deliver = response.take();
    setBackAndSleep(TTL.dividedBy(2));
    deliver.run();
    assertTrue(lease.remaining().compareTo(TTL.dividedBy(2)) < 0, lease.remaining().toString());
  }

  @Test
  void aCorrectionOfTheWallClockJustBeforeAGrantDoesNotShortenTheLease() {
    client.leases().grant(TTL).await();
    clocks.jump(Duration.ofDays(-1));
    assertEquals(TTL, client.leases().grant(TTL).await().remaining());
  }

  @Test
  void aJumpOfTheWallClockDuringAGrantCostsNoLease() throws InterruptedException {
    Lease lease = grantWhile(() -> clocks.jump(Duration.ofDays(1)));
    advanceMillis(100);
    awaitMoreThan(TTL.dividedBy(2), lease);
    advanceMillis(1_000);
    assertTrue(lease.isAlive());
  }

  @Test
  void aSleepIsNoticedWhileAGrantWaitsLongForTheExecutor(EmbeddedBalsa balsa)
      throws InterruptedException {
    BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    BalsaClient.Builder builder =
        balsa.clientBuilder().interceptors(faults, delays).executor(callbacks::add);
    clocks.applyTo(builder);
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    BlockingQueue<Runnable> response = delays.hold("LeaseGrant");
    try (BalsaClient busy = builder.build()) {
      Reply<Lease> granted = busy.leases().grant(TTL);
      response.take().run();
      response.take().run();
      clocks.advance(Duration.ofMinutes(1));
      setBackAndSleep(TTL);
      while (!granted.isDone()) {
        callbacks.take().run();
      }
      assertFalse(granted.await().isAlive());
    }
  }

  @Test
  void aJumpOfNearlyTheTtlDuringAGrantGetsTheGrace() throws InterruptedException {
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    Lease lease = grantWhile(() -> clocks.jump(TTL.minusMillis(50)));
    advanceMillis(400);
    assertFalse(lease.isAlive());
    clocks.jump(TTL.negated());
    assertEquals(Duration.ofMillis(100), lease.remaining());
  }

  @Test
  void aSmallCorrectionAfterALongSleepRevivesNoLease() throws InterruptedException {
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    Lease lease = grantWhile(() -> setBackAndSleep(TTL.multipliedBy(6)));
    clocks.jump(Duration.ofSeconds(-1));
    assertFalse(lease.isAlive());
  }

  private Lease grantWhile(Runnable meanwhile) throws InterruptedException {
    BlockingQueue<Runnable> response = delays.hold("LeaseGrant");
    Reply<Lease> granted = client.leases().grant(TTL);
    Runnable deliver = response.take();
    meanwhile.run();
    deliver.run();
    response.take().run();
    return granted.await();
  }

  private void setBackAndSleep(Duration sleep) {
    clocks.jump(Duration.ofDays(-1));
    advanceMillis(100);
    clocks.jump(sleep);
  }

  @Test
  void aCorrectionOfTheWallClockCostsNoLease() {
    Lease lease = client.leases().grant(TTL).await();
    clocks.jump(Duration.ofDays(-1));
    advanceMillis(100);
    assertTrue(lease.isAlive());
    clocks.jump(Duration.ofDays(2));
    advanceMillis(100);
    awaitMoreThan(Duration.ZERO, lease);
    advanceMillis(1_000);
    assertTrue(lease.isAlive());
  }

  @Test
  void aLeaseWhoseRenewalsThrowIsLostWhenItsTimeIsOver() {
    Lease lease = client.leases().grant(Duration.ofSeconds(6)).await();
    faults.throwAlways("LeaseKeepAlive", Step.CREATE);
    advanceMillis(5_999);
    assertTrue(lease.isAlive());
    advanceMillis(1);
    assertTrue(lease.lost().await(TIMEOUT).getMessage().contains("could not be renewed"));
  }

  @Test
  void aHolderAsksForItsKeyWithinASecondAndThenLearnsOfItsDeletionAtOnce() {
    HeldLock early = client.locks().acquire("early", TTL).await();
    HeldLock late = client.locks().acquire("late", TTL).await();
    other.kv().delete(early.key().utf8()).await();
    advanceMillis(1_000);
    early.lost().await(TIMEOUT);
    assertFalse(late.lost().isDone());
    other.kv().put(late.key().utf8(), "without its lease").await();
    late.lost().await(TIMEOUT);
  }

  @Test
  void aHoldOfLessThanHalfASecondCostsTwoCommitsAndNoOtherRequest() {
    client.locks().acquire("job", TTL).await().unlock().await();
    tap.drain();
    long revision = other.kv().put("before", "").await().revision();
    for (int i = 1; i <= 6; i++) {
      HeldLock held =
          i % 2 == 0
              ? client.locks().acquire("job", TTL).await()
              : client.locks().tryAcquire("job", TTL, Duration.ZERO).await().orElseThrow();
      advanceMillis(499);
      held.unlock().await();
      assertEquals(List.of("Txn", "Txn"), tap.drain());
      assertEquals(revision + 2L * i, other.kv().delete("absent").await().revision());
    }
    assertEquals(0, tap.watchesCreated() + tap.holderChecks());
  }

  /** Holds back all responses to a method. */
  private static final class ResponseDelays implements ClientInterceptor {
    private final BlockingQueue<Runnable> deliveries = new LinkedBlockingQueue<>();
    private volatile String held = "";

    /** The result receives the tasks that deliver each response and the end of the call. */
    BlockingQueue<Runnable> hold(String method) {
      held = method;
      return deliveries;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      ClientCall<Q, A> call = next.newCall(method, options);
      if (!held.equals(method.getBareMethodName())) {
        return call;
      }
      return new SimpleForwardingClientCall<>(call) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                  deliveries.add(() -> super.onMessage(message));
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                  deliveries.add(() -> super.onClose(status, trailers));
                }
              },
              headers);
        }
      };
    }
  }
}
