package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.programs.Depth;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The blocking parts of the client keep their promises however their threads interleave. */
@Timeout(1_800)
public class LockInterleavingsTest {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final int FEW = 50 * Integer.getInteger("fuzz.scale", 1);
  private static final int MANY = Integer.getInteger("interleavings", Depth.budget(20, 100));

  /** A client, after whose threads no key may be left. */
  public abstract static class Scenario {
    final InlineServer server = new InlineServer();
    final BalsaClient client = InlineEnvironment.connect(server);

    public void check() {
      assertEquals(List.of(), server.keys());
    }
  }

  /** The result of a request arrives while its caller stops waiting. */
  public static class LateResult {
    final Reply<String> reply = new Reply<>();
    volatile boolean received;
    private volatile boolean discarded;

    public LateResult() {
      reply.onCancel(() -> {});
    }

    public void complete() {
      discarded = !reply.complete("lock");
    }

    public void timeOut() throws Exception {
      try {
        received = reply.await(Duration.ZERO) != null;
      } catch (BalsaException e) {
        received = false;
      }
    }

    public void beInterrupted() {
      Thread.currentThread().interrupt();
      try {
        received = reply.await() != null;
      } catch (BalsaException e) {
        received = false;
      }
      assertTrue(Thread.interrupted());
    }

    public void check() {
      assertNotEquals(received, discarded, "exactly one side must own the result");
    }
  }

  /** Has a planted race: it ignores that a cancellation may come too late. */
  public static class CarelessWait extends LateResult {
    @Override
    public void timeOut() throws Exception {
      try {
        received = reply.get(0, TimeUnit.SECONDS) != null;
      } catch (TimeoutException e) {
        reply.cancel(true);
      }
    }
  }

  @Test
  @Tag("extended")
  void aResultThatArrivesAsTheWaitEndsIsEitherReturnedOrDiscarded() {
    Interleavings.explore(FEW, LateResult.class, "timeOut complete", "beInterrupted complete");
  }

  @Test
  @Tag("extended")
  void asFewInterleavingsFindAPlantedRace() {
    AssertionError found =
        assertThrows(
            AssertionError.class,
            () ->
                Interleavings.explore(
                    Depth.budget(MANY, 50), CarelessWait.class, "timeOut complete"));
    assertTrue(found.getMessage().contains("exactly one side"), found::getMessage);
  }

  /** A lock is handed over while its waiter gives up. */
  public static class HandOver extends Scenario {
    private final HeldLock held = client.locks().acquire("job", TTL).await();

    @SuppressWarnings("this-escape") // its overrides use no fields of their own
    private final Reply<HeldLock> waiting = acquire();

    Reply<HeldLock> acquire() {
      return client.locks().acquire("job", TTL);
    }

    public void release() {
      held.unlock().await();
    }

    public void timeOut() {
      HeldLock mine;
      try {
        mine = waiting.await(Duration.ZERO);
      } catch (RetryLaterException e) {
        return;
      }
      assertTrue(mine.isHeld() && server.has(mine.key()));
      mine.unlock().await();
    }
  }

  /** The same under a lease of the caller. */
  public static class HandOverUnderLease extends HandOver {
    @Override
    Reply<HeldLock> acquire() {
      return client.locks().acquire("job", client.leases().grant(TTL).await());
    }
  }

  @Test
  @Tag("extended")
  void aWaiterThatTimesOutDuringTheHandOverGetsTheLockOrLeavesNoKey() {
    Interleavings.explore(MANY, HandOver.class, "timeOut release");
    Interleavings.explore(MANY, HandOverUnderLease.class, "timeOut release");
  }

  /** Threads compete for a reentrant lock. */
  public static class Competitors extends Scenario {
    private final FencedLock lock = client.locks().reentrant("job", TTL);
    private final AtomicInteger owners = new AtomicInteger();
    private volatile long fence;

    private void workAndUnlock() {
      assertEquals(1, owners.incrementAndGet());
      assertTrue(lock.isHeldByCurrentThread() && lock.fence() > fence);
      fence = lock.fence();
      owners.decrementAndGet();
      lock.unlock();
    }

    @SuppressWarnings("LockNotBeforeTry") // a failure ends the scenario
    public void lock() {
      lock.lock();
      workAndUnlock();
    }

    public void tryLock() {
      if (lock.tryLock()) {
        workAndUnlock();
      }
    }

    public void interruptAWaiter() throws Exception {
      CompletableFuture<Void> ended = new CompletableFuture<>();
      Thread waiter =
          new Thread(
              () -> {
                try {
                  lock.lockInterruptibly();
                  workAndUnlock();
                } catch (InterruptedException e) {
                  assertFalse(lock.isHeldByCurrentThread());
                }
                ended.complete(null);
              });
      waiter.start();
      waiter.interrupt();
      waiter.join();
      assertTrue(ended.isDone(), "the waiter has failed");
    }
  }

  @Test
  @Tag("extended")
  void aReentrantLockHasOneOwnerAtATimeAndIsFreeAfterwards() {
    Interleavings.explore(
        MANY, Competitors.class, "lock lock", "lock tryLock", "lock interruptAWaiter");
  }

  /** Locks take sessions from the pool and return them. */
  public static class Sessions extends Scenario {
    public Sessions() {
      client.locks().acquire("idle", TTL).await().unlock().await();
    }

    public void revokeWithTheLock() {
      HeldLock held = client.locks().acquire("a", TTL).await();
      assertTrue(held.lease().isAlive());
      held.unlock().await();
    }

    public void hold() {
      HeldLock held = client.locks().acquire("b", TTL).await();
      assertTrue(held.isHeld() && server.has(held.key()));
      held.unlock().await();
      held.lease().revoke().await();
    }

    @Override
    public void check() {
      super.check();
      client.close();
      assertEquals(0, server.leaseCount());
    }
  }

  @Test
  @Tag("extended")
  void noLockEndsTheSessionOfAnotherAndNoSessionIsForgotten() {
    Interleavings.explore(MANY, Sessions.class, "revokeWithTheLock hold", "hold hold");
  }

  /** A candidate is closed at any step of its campaign or its task. */
  public static class Candidates extends Scenario {
    private final AtomicInteger running = new AtomicInteger();

    public void startAndClose() {
      AtomicInteger mine = new AtomicInteger();
      LeaderWork work =
          LeaderWork.start(
              client,
              "boss",
              "me",
              leadership -> {
                mine.set(running.incrementAndGet());
                try {
                  new CompletableFuture<Void>().get();
                } finally {
                  running.decrementAndGet();
                }
              });
      assertTrue(work.close(TTL));
      assertTrue(mine.get() <= 1, "two tasks have run at once");
    }

    @Override
    public void check() {
      super.check();
      assertEquals(0, running.get());
      assertEquals(0, server.leaseCount());
    }
  }

  @Test
  @Tag("extended")
  void closingLeaderWorkEndsItsTaskAndItsCandidacy() {
    Interleavings.explore(MANY, Candidates.class, "startAndClose", "startAndClose startAndClose");
  }
}
