package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Locks;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import dev.balsa.embedded.EmbeddedBalsa;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A lock that {@code withLock} or {@code withLockAsync} takes is released however its work ends.
 */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScopedLockTest {

  /** Longer than the test, so that no lock ends with its lease. */
  private static final Duration TTL = Duration.ofMinutes(10);

  private final EmbeddedBalsa balsa = EmbeddedBalsa.start();
  private final BalsaClient client = balsa.client();
  private final Locks locks = client.locks();

  @AfterAll
  void stop() {
    balsa.close();
  }

  @AfterEach
  void noLockIsLeft() {
    awaitKeys(0);
  }

  private long keys() {
    return client.kv().get(Get.range(KeyRange.all()).countOnly()).await().count();
  }

  private void awaitKeys(long count) {
    try (WatchIterator changes = client.watches().iterate(Watch.range(KeyRange.all()))) {
      changes.watcher().started().await();
      while (keys() != count) {
        changes.next();
      }
    }
  }

  @Test
  void theWorkRunsUnderTheLockAndItsResultFollowsTheRelease() {
    assertEquals(1, locks.<Long>withLock("job", TTL, lock -> keys()));
    assertEquals(0, keys());
    assertEquals(1, locks.withLockAsync("job", TTL, lock -> done(keys())).await());
    assertEquals(0, keys());
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedStage(value);
  }

  @Test
  void workThatThrowsOrInterruptsItselfReleasesTheLock() {
    Error error = new AssertionError("the work fails");
    Function<HeldLock, CompletionStage<String>> throwing =
        lock -> {
          throw error;
        };
    assertSame(error, assertThrows(Error.class, () -> locks.withLock("job", TTL, throwing)));
    Reply<String> thrown = locks.withLockAsync("job", TTL, throwing);
    assertSame(error, assertThrows(CompletionException.class, thrown::join).getCause());
    assertThrows(NullPointerException.class, locks.withLockAsync("job", TTL, lock -> null)::await);
    locks.withLock(
        "job",
        TTL,
        lock -> {
          Thread.currentThread().interrupt();
          return lock.lease();
        });
    assertTrue(Thread.interrupted());
  }

  @Test
  void aReplyThatIsGivenUpLeavesTheQueueAndNeverRunsItsWork() {
    AtomicBoolean ran = new AtomicBoolean();
    try (HeldLock first = locks.acquire("job", TTL).await()) {
      for (Function<Reply<?>, Boolean> giveUp :
          List.<Function<Reply<?>, Boolean>>of(
              reply -> reply.cancel(true),
              reply -> reply.completeExceptionally(new TimeoutException()))) {
        Reply<?> waiting = locks.withLockAsync("job", TTL, lock -> done(ran.getAndSet(true)));
        awaitKeys(2);
        assertTrue(giveUp.apply(waiting));
        awaitKeys(1);
      }
      assertTrue(first.isHeld());
    }
    assertFalse(ran.get());
  }

  @Test
  void workThatHasBegunKeepsItsLockWhenTheCallerGivesUp() {
    CompletableFuture<HeldLock> begun = new CompletableFuture<>();
    CompletableFuture<String> work = new CompletableFuture<>();
    Reply<String> reply =
        locks
            .semaphore("licences", 1)
            .withLockAsync(
                TTL,
                lock -> {
                  begun.complete(lock);
                  return work;
                });
    HeldLock lock = begun.join();
    assertTrue(reply.cancel(true));
    assertEquals(1, keys());
    assertTrue(lock.isHeld() && !work.isDone());
    work.complete("late");
  }

  @Test
  void reactorsTimeoutAtTheMomentOfTheGrantLeavesNoLock() {
    Sinks.One<String> timer = Sinks.one();
    CompletableFuture<String> outcome;
    try (HeldLock first = locks.acquire("job", TTL).await()) {
      Function<HeldLock, CompletionStage<String>> timeOut =
          lock -> done(timer.tryEmitValue("now").toString());
      outcome =
          Mono.fromFuture(() -> locks.withLockAsync("job", TTL, timeOut))
              .timeout(timer.asMono())
              .toFuture();
      assertTrue(first.isHeld());
    }
    assertInstanceOf(
        TimeoutException.class, assertThrows(CompletionException.class, outcome::join).getCause());
  }

  @Test
  void reactorsTimeoutsAroundTheGrantLeaveNoLock() {
    int timedOut = 0;
    for (int i = 0; i < 300; i++) {
      String name = "job/" + i;
      timedOut +=
          Mono.fromFuture(() -> locks.withLockAsync(name, TTL, lock -> done(0)))
              .timeout(Duration.ofNanos(1 + i * 5_000L), Mono.just(1))
              .block();
    }
    assertTrue(timedOut > 0);
  }
}
