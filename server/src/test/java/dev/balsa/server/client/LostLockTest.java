package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Barrier;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Reply;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.Stm;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Work whose lock or barrier was lost does not look as if it had succeeded. */
class LostLockTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(10);

  private long leaseOf(HeldLock lock) {
    return client.kv().get(lock.key()).await().orElseThrow().lease();
  }

  private List<Consumer<HeldLock>> losses() {
    return List.of(
        lock -> client.kv().delete(Delete.key(lock.key())).await(),
        lock -> client.leases().revoke(leaseOf(lock)).await(),
        lock -> client.leases().revoke(lock.lease().id()).await(),
        lock -> lock.lease().detach());
  }

  private static Function<HeldLock, String> workThat(Consumer<HeldLock> step) {
    return lock -> {
      step.accept(lock);
      return "done";
    };
  }

  @Test
  void withLockThrowsAlthoughOnlyTheClusterKnowsOfTheLoss() {
    for (Consumer<HeldLock> loss : losses()) {
      LeaseLostException thrown =
          assertThrows(
              LeaseLostException.class, () -> client.locks().withLock("job", TTL, workThat(loss)));
      assertTrue(thrown.getMessage().contains("the lock job was lost"), thrown.getMessage());
    }
  }

  @Test
  void closeAndUnlockTellOfTheLossToo() {
    for (Consumer<HeldLock> loss : losses()) {
      HeldLock closed = client.locks().acquire("job", TTL).await();
      loss.accept(closed);
      assertThrows(LeaseLostException.class, closed::close);
      closed.close();
      HeldLock unlocked = client.locks().acquire("job", TTL).await();
      loss.accept(unlocked);
      assertThrows(LeaseLostException.class, () -> unlocked.unlock().await());
    }
  }

  @Test
  void aLeaseThatEndsALostLockTellsOfIt() {
    Lease lease = client.leases().grant(TTL).await();
    HeldLock lock = client.locks().acquire("job", lease).await();
    client.kv().delete(Delete.key(lock.key())).await();
    lock.lost().await();
    assertThrows(LeaseLostException.class, lease::close);
    lease.close();
  }

  @Test
  void soDoesOneThatOnlyTheClusterKnowsToHaveEnded() {
    Lease own = client.leases().grant(TTL).await();
    for (Reply<HeldLock> each :
        List.of(client.locks().acquire("a", own), client.locks().acquire("b", TTL))) {
      HeldLock lock = each.await();
      client.leases().revoke(leaseOf(lock)).await();
      assertThrows(LeaseLostException.class, lock.lease()::close);
      assertThrows(LeaseLostException.class, lock::close);
    }
  }

  @Test
  void anOwnerThatClosesItsLeaseFirstHasLostNothing() {
    Lease lease = client.leases().grant(TTL).await();
    HeldLock lock = client.locks().acquire("job", lease).await();
    Leadership leadership = client.elections().campaign("boss", lease, "me").await();
    lease.close();
    lock.close();
    leadership.resign().await();
    assertTrue(lock.lost().isCancelled());
  }

  @Test
  void anInterruptHidesNoLoss() {
    HeldLock lock = client.locks().acquire("job", TTL).await();
    client.kv().delete(Delete.key(lock.key())).await();
    Thread.currentThread().interrupt();
    try {
      assertThrows(LeaseLostException.class, lock::close);
    } finally {
      assertTrue(Thread.interrupted());
    }
  }

  @Test
  void aLeaderThatResignsTooLateIsTold() {
    try (Lease lease = client.leases().grant(TTL).await()) {
      Leadership kept = client.elections().campaign("boss", lease, "me").await();
      kept.resign().await();
      kept.resign().await();
      Leadership deleted = client.elections().campaign("order/boss", lease, "me").await();
      deleteOrder(deleted.held());
      deleted.resign().await();
      Leadership lost = client.elections().campaign("boss", lease, "me").await();
      client.kv().delete(Delete.key(lost.key())).await();
      assertThrows(LeaseLostException.class, () -> lost.resign().await());
    }
  }

  @Test
  void aBarrierThatIsClosedWithoutBeingLiftedFailsItsWaiters() {
    Barrier barrier = client.locks().barrier("migrated");
    HeldLock hold = barrier.hold(TTL).await();
    Reply<Void> waiting = barrier.pass();
    hold.close();
    String message = assertThrows(LeaseLostException.class, waiting::await).getMessage();
    assertTrue(message.contains("lift"), message);
    assertThrows(IllegalStateException.class, () -> barrier.lift(hold));
    try (HeldLock again = barrier.hold(TTL).await()) {
      var unused = barrier.lift(again); // close must not overtake it
    }
    barrier.pass().await();
  }

  @Test
  void withLockAsyncFails() {
    for (Consumer<HeldLock> loss : losses()) {
      Reply<String> reply =
          client
              .locks()
              .semaphore("job", 2)
              .withLockAsync(TTL, workThat(loss).andThen(CompletableFuture::completedFuture));
      assertThrows(LeaseLostException.class, reply::await);
    }
  }

  @Test
  void theExceptionOfTheWorkIsKept() {
    IllegalStateException own = new IllegalStateException();
    Consumer<HeldLock> failing =
        losses()
            .getFirst()
            .andThen(
                _ -> {
                  throw own;
                });
    assertSame(
        own,
        assertThrows(
            IllegalStateException.class,
            () -> client.locks().withLock("job", TTL, workThat(failing))));
    assertEquals(LeaseLostException.class, own.getSuppressed()[0].getClass());
  }

  @Test
  void workMayReleaseItsLockEarlyOrUseItsLease() {
    assertEquals("done", client.locks().withLock("job", TTL, workThat(HeldLock::close)));
    Consumer<HeldLock> attach = lock -> lock.lease().put("attached", "").await();
    assertEquals("done", client.locks().withLock("job", TTL, workThat(attach)));
    Eventually.equal(0L, () -> client.kv().get(Get.range(KeyRange.all())).await().count());
  }

  private void commit(Txn txn) {
    assertTrue(client.kv().commit(txn).await().succeeded());
  }

  private void deleteOrder(Compare held) {
    commit(Txn.when(held).then(Delete.prefix("order/")));
  }

  @Test
  void anOwnerThatDeletesItsLockWhileItHoldsItHasReleasedIt() {
    List<Consumer<HeldLock>> deletions =
        List.of(
            lock -> deleteOrder(lock.held()),
            lock -> commit(Txn.of(Txn.when(lock.held()).then(Delete.prefix("order/")))),
            lock ->
                commit(
                    Txn.when(lock.held())
                        .then(Txn.when(Compare.exists("none")).orElse(Delete.prefix("order/")))),
            lock -> {
              var unused = lock.lease();
              deleteOrder(lock.held());
            },
            lock ->
                Stm.with(client)
                    .execute(
                        tx -> {
                          tx.require(lock.held());
                          tx.deleteBytes(lock.key());
                        }));
    for (Consumer<HeldLock> deletion : deletions) {
      Function<HeldLock, String> work =
          workThat(
              deletion.andThen(lock -> assertTrue(!lock.isHeld() && lock.lost().isCancelled())));
      assertEquals("done", client.locks().withLock("order/lock", TTL, work));
      var async = work.andThen(CompletableFuture::completedFuture);
      assertEquals(
          "done", client.locks().semaphore("order/lock", 2).withLockAsync(TTL, async).await());
    }
    FencedLock reentrant = client.locks().reentrant("order/lock", TTL);
    reentrant.lock();
    try {
      deleteOrder(reentrant.held());
    } finally {
      reentrant.unlock();
    }
  }

  @Test
  void aDeletionThatComesTooLateHidesNoLoss() {
    Consumer<HeldLock> late =
        lock -> client.kv().commit(Txn.when(lock.held()).then(Delete.prefix("job/"))).await();
    assertThrows(
        LeaseLostException.class,
        () -> client.locks().withLock("job", TTL, workThat(losses().getFirst().andThen(late))));
  }

  @Test
  void aReleaseWhoseResponseIsLostIsNoLoss() {
    RequestTap tap = new RequestTap();
    try (BalsaClient mine =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tap)
            .build()) {
      assertEquals(
          "done",
          mine.locks().withLock("job", TTL, workThat(_ -> tap.loseNextTransactionResponse())));
      Lease lease = mine.leases().grant(TTL).await();
      HeldLock lock = mine.locks().acquire("job", lease).await();
      tap.loseNextRevocationResponse();
      lease.revoke().await();
      lock.close();
    }
  }

  @Test
  void theLastUnlockThrowsAlthoughOnlyTheClusterKnowsOfTheLoss() {
    FencedLock lock = client.locks().reentrant("job", TTL);
    lock.lock();
    client.kv().delete(Delete.range(KeyRange.prefix("job/"))).await();
    assertThrows(LeaseLostException.class, lock::unlock);
  }

  @Test
  void aBarrierWhoseHolderHasDiedFailsUntilAnotherHolderLiftsIt() {
    Barrier barrier = client.locks().barrier("migrated");
    HeldLock dying = barrier.hold(TTL).await();
    Reply<Void> waiting = barrier.pass();

    client.leases().revoke(leaseOf(dying)).await();
    assertThrows(LeaseLostException.class, () -> barrier.lift(dying).await());

    assertThrows(LeaseLostException.class, waiting::await);
    assertThrows(LeaseLostException.class, () -> barrier.pass().await());
    HeldLock next = barrier.hold(TTL).await();
    Reply<Void> later = barrier.pass();
    barrier.lift(next).await();
    later.await();
    assertEquals(0, client.kv().get(Get.prefix("migrated/")).await().count());
  }

  @Test
  void aHolderDoesNotLiftTheBarrierForOneThatHasDiedBesideIt() {
    Barrier barrier = client.locks().barrier("migrated");
    HeldLock dying = barrier.hold(TTL).await();
    HeldLock other = barrier.hold(TTL).await();

    client.leases().revoke(leaseOf(dying)).await();
    barrier.lift(other).await();

    assertThrows(LeaseLostException.class, () -> barrier.pass().await());
  }
}
