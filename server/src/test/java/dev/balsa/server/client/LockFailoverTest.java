package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.Get;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.Faults;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A contended lock stays exclusive, and no key stays behind, while leaders die. */
@BalsaTest(members = 3)
@Timeout(300)
class LockFailoverTest {

  /** Longer than the test may take, so that a stray key would stop all threads. */
  private static final Duration TTL = Duration.ofMinutes(10);

  private static final int ROUNDS = Boolean.getBoolean("test.all.variants") ? 4 : 1;

  private final AtomicInteger owners = new AtomicInteger();
  private final AtomicLong fence = new AtomicLong();
  private final Semaphore turns = new Semaphore(0);
  private volatile boolean over;

  private void compete(FencedLock lock, long timeoutMillis) {
    try {
      while (!over) {
        if (lock.tryLock(timeoutMillis, TimeUnit.MILLISECONDS)) {
          try {
            assertEquals(1, owners.incrementAndGet());
            assertTrue(fence.getAndSet(lock.fence()) < lock.fence());
            LockSupport.parkNanos(100_000); // gives a second owner time to show
            owners.decrementAndGet();
          } finally {
            lock.unlock();
          }
          turns.release();
        }
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void awaitTurns(List<CompletableFuture<Void>> threads) throws InterruptedException {
    turns.drainPermits();
    while (!turns.tryAcquire(50, 1, TimeUnit.SECONDS)) {
      threads.forEach(each -> each.getNow(null)); // throws if it has failed
    }
  }

  @Test
  void ownersTakeTurnsWhileOthersGiveUpAndLeadersDie(EmbeddedBalsa balsa, Faults faults)
      throws InterruptedException {
    List<BalsaClient> clients = new ArrayList<>();
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        BalsaClient client = balsa.clientBuilder().requestTimeout(Duration.ofMinutes(1)).build();
        clients.add(client);
        assertTrue(client.locks().reentrant("keeps-the-lease-" + i, TTL).tryLock());
        FencedLock lock = client.locks().reentrant("job", TTL);
        for (long timeoutMillis : List.of(0L, 5L, Long.MAX_VALUE)) {
          threads.add(
              CompletableFuture.runAsync(
                  () -> compete(lock, timeoutMillis), task -> new Thread(task).start()));
        }
      }
      for (int round = 0; round < ROUNDS; round++) {
        awaitTurns(threads);
        EmbeddedMember victim = balsa.leader().orElse(balsa.member(0));
        faults.kill(victim);
        awaitTurns(threads);
        victim.start();
      }
      over = true;
      threads.forEach(CompletableFuture::join);
      Eventually.value(
          "an empty queue",
          () -> balsa.client().kv().get(Get.prefix("job/").countOnly()).await().count(),
          seen -> seen == 0);
    } finally {
      over = true;
      clients.forEach(BalsaClient::close);
    }
  }
}
