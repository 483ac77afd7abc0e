package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leases that a client keeps for its locks never keep a lock, and never end the wrong one. */
@BalsaTest
@Timeout(120)
@SuppressWarnings("LockNotBeforeTry") // closing the client ends the locks
class LockSessionTest {

  /** Longer than the test may take, so that no lock is freed by the expiry of its lease. */
  private static final Duration TTL = Duration.ofMinutes(10);

  private final RequestTap tap = new RequestTap();
  private BalsaClient client;
  private BalsaClient other;

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    client = balsa.clientBuilder().interceptors(tap).build();
    other = balsa.client();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private FencedLock locked(String name) {
    FencedLock lock = client.locks().reentrant(name, TTL);
    lock.lock();
    return lock;
  }

  private KeyValue holder(String name) {
    return other.elections().leader(name).await().orElseThrow();
  }

  private boolean isTrue(Compare condition) {
    return other.kv().commit(Txn.when(condition).then(Get.key("any"))).await().succeeded();
  }

  private List<Long> leases() {
    return other.leases().list().await();
  }

  @Test
  void reentrantLocksShareOneLeaseAndAreReleasedOneByOne() {
    FencedLock a = locked("a");
    FencedLock b = locked("b");
    assertEquals(List.of("LeaseGrant", "Txn", "Txn"), tap.drain());
    assertEquals(holder("a").lease(), holder("b").lease());
    var lost = a.lost();
    a.unlock();
    assertTrue(lost.isCancelled());
    assertFalse(b.lost().isDone());
    assertTrue(isTrue(b.held()));
  }

  @Test
  @Tag("extended")
  void aLeaseThatHasHadManyLocksIsReplacedAndEndsWithItsLastOne() {
    FencedLock kept = locked("kept");
    long first = holder("kept").lease();
    for (int i = 0; i < 1_000; i++) {
      locked("order/" + i).unlock();
    }
    FencedLock unused = locked("next");
    assertNotEquals(first, holder("next").lease());
    assertTrue(isTrue(kept.held()));

    kept.unlock();
    Eventually.until("the first lease ends", () -> !leases().contains(first));
  }

  @Test
  void allLocksOfARevokedLeaseAreReportedLostAndTheNextOneWorks() {
    FencedLock a = locked("a");
    FencedLock b = locked("b");
    other.leases().revoke(holder("a").lease()).await();
    assertTrue(client.locks().reentrant("c", TTL).tryLock());
    a.lost().await();
    b.lost().await();
    assertThrows(LeaseLostException.class, a::unlock);
    assertTrue(isTrue(locked("a").held()));
  }

  @Test
  void aLeaseThatWasRevokedBetweenTwoLocksIsReplaced() {
    client.locks().acquire("job", TTL).await().unlock().await();
    other.leases().revoke(leases().get(0)).await();
    assertTrue(isTrue(client.locks().acquire("job", TTL).await().held()));
  }

  @Test
  void keysUnderTheLeaseOfALockEndWithThatLockAndNoOther() {
    FencedLock reentrant = locked("a");
    HeldLock first = client.locks().acquire("b", TTL).await();
    HeldLock second = client.locks().acquire("c", TTL).await();
    first.lease().put("busy", "").await();
    first.unlock().await();
    assertTrue(other.kv().get("busy").await().isEmpty());
    assertTrue(isTrue(reentrant.held()) && isTrue(second.held()));
  }

  @Test
  void aReleasedLockCannotHarmTheNextOneUnderItsLease() {
    HeldLock first = client.locks().acquire("job", TTL).await();
    first.unlock().await();
    HeldLock second = client.locks().acquire("job", TTL).await();
    assertEquals(first.key(), second.key());
    assertFalse(isTrue(first.held()));
    assertFalse(first.lease().isAlive());
    first.lease().revoke().await();
    first.unlock().await();
    assertTrue(isTrue(second.held()));
  }

  @Test
  void aRefusedUnlockFreesItsLockWhileAnotherKeepsTheLeaseAlive() {
    FencedLock kept = locked("kept");
    FencedLock job = locked("job");
    long lease = holder("job").lease();
    tap.refuseTransactions(
        Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large"));
    job.unlock();
    other.locks().acquire("job", TTL).await();
    assertTrue(isTrue(kept.held()));

    tap.refuseTransactions(null);
    FencedLock unused = locked("next");
    assertNotEquals(lease, holder("next").lease());
  }

  @Test
  void aRefusedUnlockOfTheOnlyLockEndsItsLease() {
    HeldLock held = client.locks().acquire("job", TTL).await();
    long lease = holder("job").lease();
    tap.refuseTransactions(
        Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large"));
    assertThrows(BalsaException.class, held.unlock()::await);
    other.locks().acquire("job", TTL).await();
    assertFalse(leases().contains(lease));
  }

  @Test
  void aRequestThatTakesEffectAfterTheUnlockDoesNotKeepTheLock() {
    FencedLock kept = locked("kept");
    tap.loseNextTransactionResponse();
    FencedLock job = locked("job");
    KeyValue key = holder("job");
    job.unlock();
    other.kv().put(Put.of(key.key(), key.value()).withLease(key.lease())).await();
    other.locks().acquire("job", TTL).await();
    assertTrue(isTrue(kept.held()));
  }

  @Test
  void aUserWaitsForItsOwnLocksAndARefusedOneLeavesThemAlone(EmbeddedBalsa balsa) {
    Auth auth = other.auth();
    auth.addUser("root", "secret").await();
    auth.grantRole("root", "root").await();
    auth.addUser("ada", "secret").await();
    auth.addRole("jobs").await();
    auth.allow("jobs", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("shop/job/")))
        .await();
    auth.grantRole("ada", "jobs").await();
    auth.enable().await();
    try (BalsaClient ada = balsa.clientBuilder().user("ada", "secret").namespace("shop/").build()) {
      FencedLock job = ada.locks().reentrant("job", TTL);
      job.lock();
      assertThrows(NotAllowedException.class, ada.locks().reentrant("theirs", TTL)::lock);
      var next = ada.locks().acquire("job", TTL);
      Eventually.value(
          "two keys",
          () -> ada.kv().get(Get.prefix("job/").countOnly()).await().count(),
          seen -> seen >= 2);
      assertFalse(next.isDone());
      long fence = job.fence();
      job.unlock();
      assertTrue(next.await().fence() > fence);
    }
  }

  @Test
  void aReentrantLockIsHandedOverAndReleasedWithoutACallbackThread(EmbeddedBalsa balsa)
      throws InterruptedException {
    AtomicInteger callbacks = new AtomicInteger();
    Executor counting =
        task -> {
          callbacks.incrementAndGet();
          new Thread(task).start();
        };
    try (BalsaClient counted = balsa.clientBuilder().executor(counting).build()) {
      FencedLock lock = counted.locks().reentrant("job", TTL);
      int rounds = 0;
      // Only the first round needs a lease and a watch, unless the machine pauses for a second.
      do {
        callbacks.set(0);
        HeldLock held = other.locks().acquire("job", TTL).await();
        Thread waiter =
            new Thread(
                () -> {
                  lock.lock();
                  lock.unlock();
                });
        waiter.start();
        awaitKeys(2);
        held.unlock().await();
        waiter.join();
        awaitKeys(0);
      } while (callbacks.get() > 0 && ++rounds < 100);
      assertEquals(0, callbacks.get());
    }
  }

  @Test
  void theApplicationsCallbackAfterAHandOverRunsOnACallbackThread() {
    HeldLock held = other.locks().acquire("job", TTL).await();
    CompletableFuture<String> name = new CompletableFuture<>();
    var unused =
        client
            .locks()
            .acquire("job", TTL)
            .thenRun(() -> name.complete(Thread.currentThread().getName()));
    awaitKeys(2);
    held.unlock().await();
    assertTrue(name.join().startsWith("balsa-client-"), name::join);
  }

  private void awaitKeys(int count) {
    Eventually.equal(
        (long) count, () -> other.kv().get(Get.prefix("job/").countOnly()).await().count());
  }

  @Test
  void aWaiterThatIsCancelledLeavesTheQueueEvenIfItsClientClosesAtOnce() {
    HeldLock held = other.locks().acquire("job", TTL).await();
    var waiting = client.locks().acquire("job", TTL);
    var unused = waiting.whenComplete((lock, cancelled) -> client.close());
    awaitKeys(2);
    waiting.cancel(true);
    awaitKeys(1);
    assertTrue(isTrue(held.held()));
  }

  @Test
  void closingTheClientRevokesUnusedLeasesButHandsOverNoLock() {
    HeldLock held = client.locks().acquire("held", TTL).await();
    client.locks().acquire("released", TTL).await().unlock().await();
    assertEquals(2, leases().size());
    client.close();
    held.lost().await();
    Eventually.value("one lease", () -> leases().size(), seen -> seen <= 1);
    assertTrue(isTrue(held.held()));
  }
}
