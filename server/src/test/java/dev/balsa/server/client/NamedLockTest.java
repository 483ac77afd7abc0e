package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Barrier;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Leadership;
import dev.balsa.client.Lease;
import dev.balsa.client.NamedLock;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Locks of several kinds, waited for a while, and what becomes of them when an owner is lost. */
@BalsaTest(shared = true)
class NamedLockTest {

  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(100);

  /** Its owner is gone: what it writes from here on is refused. */
  private static void lose(BalsaClient client, HeldLock held) {
    client.leases().revoke(held.lease().id()).await();
    assertFalse(
        client
            .kv()
            .commit(Txn.when(held.held()).then(Put.of("state", "late")))
            .await()
            .succeeded());
  }

  /** So many stand in line: of two who come at once either may be the first. */
  private static void inLine(BalsaClient client, String name, long places) {
    Get line = Get.range(KeyRange.prefix(name + "/")).countOnly();
    Eventually.value(
        "the queue grows", () -> client.kv().get(line).await().count(), seen -> seen >= places);
  }

  private static void isWaiting(Reply<?> reply) {
    assertThrows(
        java.util.concurrent.TimeoutException.class,
        () -> reply.get(SHORT.toMillis(), TimeUnit.MILLISECONDS));
  }

  @Test
  void aTimedOutAcquisitionHasNoEffect(BalsaClient client) {
    HeldLock held = client.locks().acquire("job", TTL).await();
    assertEquals(Optional.empty(), client.locks().tryAcquire("job", TTL, SHORT).await());
    assertThrows(RetryLaterException.class, () -> client.locks().acquire("job", TTL).await(SHORT));
    Reply<Optional<HeldLock>> waiter = client.locks().tryAcquire("job", TTL, TIMEOUT);
    assertThrows(RetryLaterException.class, () -> waiter.await(SHORT));
    Lease mine = client.leases().grant(TTL).await();
    assertEquals(
        Optional.empty(), client.elections().tryCampaign("job", mine, "me", SHORT).await());
    held.unlock().await();
    assertTrue(client.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
    mine.close();
  }

  @Test
  void aCancelledTryLeavesTheLockFree(BalsaClient client) {
    Lease mine = client.leases().grant(TTL).await();
    Reply<Optional<HeldLock>> tried = client.locks().tryAcquire("tried", mine);
    while (!tried.cancel(true)) { // too late: it had the lock
      tried.join().orElseThrow().close();
      tried = client.locks().tryAcquire("tried", mine);
    }
    assertTrue(client.locks().tryAcquire("tried", TTL, TIMEOUT).await().isPresent());
    mine.close();
  }

  @Test
  void aSemaphoreLimitsHoldersAndAdmitsTheNextWhenOneIsLost(BalsaClient client) {
    NamedLock semaphore = client.locks().semaphore("licences", 2);
    HeldLock first = semaphore.acquire(TTL).await();
    HeldLock second = semaphore.acquire(TTL).await();
    Reply<HeldLock> third = semaphore.acquire(TTL);
    inLine(client, "licences", 3);
    Reply<HeldLock> fourth = semaphore.acquire(TTL);
    isWaiting(third);
    lose(client, first);
    assertTrue(third.await(TIMEOUT).fence() > second.fence());
    isWaiting(fourth);
    second.close();
    assertTrue(fourth.await(TIMEOUT).fence() > third.join().fence());
  }

  @Test
  void readersShareALockAndAWriterHoldsItExclusively(BalsaClient client) {
    NamedLock read = client.locks().read("table");
    NamedLock write = client.locks().write("table");
    HeldLock one = read.acquire(TTL).await();
    HeldLock two = read.acquire(TTL).await();
    Reply<HeldLock> writer = write.acquire(TTL);
    inLine(client, "table", 3);
    isWaiting(writer);
    Reply<HeldLock> late = read.acquire(TTL);
    isWaiting(late); // else readers could keep a writer out for ever
    lose(client, one);
    isWaiting(writer);
    two.close();
    HeldLock written = writer.await(TIMEOUT);
    isWaiting(late);
    lose(client, written);
    assertTrue(late.await(TIMEOUT).fence() > written.fence());
  }

  @Test
  void aBarrierOpensWhenItsLastHolderIsDone(BalsaClient client) {
    Barrier barrier = client.locks().barrier("ready");
    barrier.pass().await(TIMEOUT);
    HeldLock one = barrier.hold(TTL).await();
    HeldLock two = barrier.hold(TTL).await();
    assertTrue(two.fence() > one.fence());
    Reply<Void> passing = barrier.pass();
    barrier.lift(one).await();
    isWaiting(passing);
    barrier.lift(two).await();
    passing.await(TIMEOUT);
    assertEquals(0, client.kv().get(Get.prefix("ready/")).await().count());
  }

  @Test
  void workIsInterruptedWhenItsLeadershipIsLostAndDoneAgainWhenItIsBack(BalsaClient client)
      throws Exception {
    BlockingQueue<Leadership> led = new LinkedBlockingQueue<>();
    BlockingQueue<String> interrupted = new LinkedBlockingQueue<>();
    LeaderWork.Work work =
        leadership -> {
          led.add(leadership);
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.add("stopped");
          }
        };
    try (LeaderWork running = LeaderWork.start(client, "boss", "me", work)) {
      Leadership first = led.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertEquals("me", client.elections().leader("boss").await().orElseThrow().valueText());
      String key = first.key().toString();
      client.leases().revoke(Long.parseUnsignedLong(key.substring(5), 16)).await();
      assertEquals("stopped", interrupted.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      Leadership second = led.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertTrue(second.fence() > first.fence());
      assertFalse(running.ended().toCompletableFuture().isDone());
    }
    assertEquals("stopped", interrupted.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    assertEquals(Optional.empty(), client.elections().leader("boss").await());
  }

  @Test
  void workThatThrowsIsNotTreatedAsDone(BalsaClient client) {
    AssertionError broken = new AssertionError("broken on purpose");
    try (LeaderWork running =
        LeaderWork.start(
            client,
            "broken",
            "me",
            leadership -> {
              throw broken;
            })) {
      CompletableFuture<Void> ended = running.ended().toCompletableFuture();
      ExecutionException seen =
          assertThrows(
              ExecutionException.class, () -> ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertSame(broken, seen.getCause());
    }
  }

  @Test
  void anUnboundedTimeoutAcquiresTheLock(EmbeddedBalsa balsa) {
    Duration forEver = ChronoUnit.FOREVER.getDuration();
    try (BalsaClient waiter =
            balsa
                .clientBuilder()
                .requestTimeout(forEver)
                .connectTimeout(forEver)
                .silenceLimit(forEver)
                .build();
        HeldLock held =
            waiter.locks().tryAcquire("slow", TTL, forEver).await(forEver).orElseThrow()) {
      assertTrue(held.lease().isAlive());
    }
  }

  @Test
  void workStopsWhenItsClientIsClosed(EmbeddedBalsa balsa) throws Exception {
    BalsaClient own = balsa.clientBuilder().build();
    LeaderWork running =
        LeaderWork.start(own, "left", "me", leadership -> new CountDownLatch(1).await());
    own.close();
    running.ended().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }
}
