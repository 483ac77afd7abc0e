package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Locks;
import dev.balsa.client.NamedLock;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** A thread that would wait for its own lock is told so. */
@BalsaTest(shared = true)
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NestedLockTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  private static boolean nest(NamedLock outer, NamedLock inner) {
    return outer.withLock(TTL, first -> inner.withLock(TTL, HeldLock::isHeld));
  }

  private static String refusal(Executable call) {
    return assertThrows(IllegalStateException.class, call).getMessage();
  }

  @Test
  void aLockBehindTheThreadsOwnIsRefusedAndStaysUsable(BalsaClient client) {
    Locks locks = client.locks();
    String message = refusal(() -> nest(locks.lock("a"), locks.lock("a")));
    assertTrue(message.contains("already holds the lock a"), message);
    refusal(() -> nest(locks.read("a"), locks.write("a")));
    refusal(() -> nest(locks.write("a"), locks.read("a")));
    NamedLock two = locks.semaphore("a", 2);
    two.withLock(TTL, first -> refusal(() -> nest(two, two)));

    FencedLock reentrant = locks.reentrant("a", TTL);
    locks.withLock("a", TTL, lock -> refusal(reentrant::lock));
    reentrant.lock();
    try {
      refusal(() -> locks.withLock("a", TTL, HeldLock::isHeld));
    } finally {
      reentrant.unlock();
    }
  }

  @Test
  void locksThatDoNotExcludeEachOtherNest(BalsaClient client) {
    Locks locks = client.locks();
    assertTrue(nest(locks.lock("b"), locks.lock("c")));
    assertTrue(nest(locks.read("b"), locks.read("b")));
    assertTrue(nest(locks.semaphore("b", 2), locks.semaphore("b", 2)));
    boolean afterRelease =
        locks.withLock(
            "b",
            TTL,
            outer -> {
              outer.close();
              return locks.withLock("b", TTL, HeldLock::isHeld);
            });
    assertTrue(afterRelease);
  }
}
