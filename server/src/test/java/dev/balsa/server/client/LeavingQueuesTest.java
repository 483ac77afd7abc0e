package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.Faults;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A client that no longer wants a lock leaves its queue, although its lease lives on. */
@BalsaTest
class LeavingQueuesTest {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(200);

  /** Enough for every request, because the servers are in this JVM; each outage lasts as long. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  @Test
  void aLockIsFreeAfterAnOutageDuringWhichItsOwnerReleasedIt(EmbeddedBalsa balsa, Faults faults) {
    try (BalsaClient client = balsa.clientBuilder().requestTimeout(REQUEST_TIMEOUT).build()) {
      Lease mine = balsa.client().leases().grant(TTL).await();
      Lease kept = client.leases().keep(mine.id()).await();
      HeldLock held = client.locks().acquire("job", kept).await();
      faults.kill(balsa.member(0));
      assertThrows(BalsaException.class, () -> held.unlock().await());
      balsa.member(0).start();
      assertTrue(balsa.client().locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
    }
  }

  @Test
  void anElectionContinuesAfterAnOutageDuringWhichACandidateWithdrew(
      EmbeddedBalsa balsa, Faults faults) {
    try (BalsaClient client = balsa.clientBuilder().requestTimeout(REQUEST_TIMEOUT).build()) {
      BalsaClient other = balsa.client();
      Lease theirs = other.leases().grant(TTL).await();
      Lease mine = client.leases().grant(TTL).await();
      Leadership leader = other.elections().campaign("boss", theirs, "they").await();
      Reply<?> waiting = client.elections().campaign("boss", mine, "me");
      Eventually.value(
          "two candidates",
          () -> other.kv().get(Get.prefix("boss/").countOnly()).await().count(),
          seen -> seen >= 2);
      faults.kill(balsa.member(0));
      waiting.cancel(true);
      assertThrows(BalsaException.class, () -> client.kv().get("boss").await());
      balsa.member(0).start();
      leader.resign().await();
      assertTrue(
          other.elections().tryCampaign("boss", theirs, "again", TIMEOUT).await().isPresent());
    }
  }

  @Test
  void aLateDepartureDoesNotEndTheNextAcquisitionUnderTheSameLease(EmbeddedBalsa balsa)
      throws InterruptedException {
    BlockingQueue<Runnable> departures = new LinkedBlockingQueue<>();
    try (BalsaClient client =
        balsa.clientBuilder().interceptors(new DelayedDepartures(departures)).build()) {
      Lease mine = client.leases().grant(TTL).await();
      HeldLock theirs = balsa.client().locks().acquire("job", TTL).await();
      assertEquals(Optional.empty(), client.locks().tryAcquire("job", mine, SHORT).await());
      theirs.close();

      Reply<HeldLock> next = client.locks().acquire("job", mine);
      assertThrows(TimeoutException.class, () -> next.get(SHORT.toMillis(), TimeUnit.MILLISECONDS));
      departures.take().run();
      Txn stillHeld = Txn.when(next.await(TIMEOUT).held());
      assertTrue(client.kv().commit(stillHeld.then(Get.key("job"))).await().succeeded());
    }
  }

  @Test
  void aClientThatCancelsBeforeItIsQueuedSendsNothing(EmbeddedBalsa balsa)
      throws InterruptedException {
    BlockingQueue<Runnable> departures = new LinkedBlockingQueue<>();
    try (BalsaClient client =
        balsa.clientBuilder().interceptors(new DelayedDepartures(departures)).build()) {
      Lease mine = client.leases().grant(TTL).await();
      HeldLock unused = balsa.client().locks().acquire("job", TTL).await();
      assertEquals(Optional.empty(), client.locks().tryAcquire("job", mine, SHORT).await());
      for (int attempt = 0; attempt < 2; attempt++) {
        Reply<HeldLock> next = client.locks().acquire("job", mine);
        assertThrows(RetryLaterException.class, () -> next.await(SHORT));
      }
      departures.take().run();
      assertEquals(0, departures.size(), "the others waited for the first one to leave");
    }
  }

  @Test
  void aLeaseKeepsNothingOfTheLocksThatWereReleasedUnderIt(BalsaClient client) {
    Lease mine = client.leases().grant(TTL).await();
    for (int i = 0; i < 100; i++) {
      client.locks().acquire("job", mine).await().unlock().await();
    }
    int kept = mine.lost().getNumberOfDependents();
    assertTrue(kept < 10, () -> kept + " callbacks");
  }

  @Test
  void aLeaseThatIsLeftToExpireCanStillHoldALock(BalsaClient client) {
    Lease mine = client.leases().grant(TTL).await();
    mine.detach();
    assertTrue(client.locks().tryAcquire("job", mine, TIMEOUT).await().isPresent());
  }

  @Test
  void aWaiterFailsWhenItsLeaseIsClosed(BalsaClient client) {
    HeldLock unused = client.locks().acquire("job", TTL).await();
    Lease mine = client.leases().grant(TTL).await();
    Reply<HeldLock> waiting = client.locks().acquire("job", mine);
    mine.close();
    assertThrows(LeaseLostException.class, () -> waiting.await(TIMEOUT));
  }

  /** Holds back the transactions that only delete. */
  private record DelayedDepartures(BlockingQueue<Runnable> heldBack) implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        private boolean departure;

        @Override
        public void sendMessage(Q message) {
          departure =
              message instanceof TxnRequest txn
                  && txn.getSuccessList().stream().allMatch(RequestOp::hasRequestDeleteRange);
          if (departure) {
            heldBack.add(
                () -> {
                  super.sendMessage(message);
                  super.halfClose();
                });
          } else {
            super.sendMessage(message);
          }
        }

        @Override
        public void halfClose() {
          if (!departure) {
            super.halfClose();
          }
        }
      };
    }
  }
}
