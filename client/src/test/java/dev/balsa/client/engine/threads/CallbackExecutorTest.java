package dev.balsa.client.engine.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.env.ClientEnvironment;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Callbacks that block do not delay others, up to a limit. */
class CallbackExecutorTest {

  private static final long TIMEOUT_SECONDS = 60;

  private final ClientTimer timer = new ClientTimer(ClientEnvironment.system());
  private final CallbackExecutor callbacks = new CallbackExecutor(timer, reply -> false);
  private final CountDownLatch released = new CountDownLatch(1);

  @AfterEach
  void close() {
    released.countDown();
    callbacks.close();
    timer.close();
  }

  /** Starts callbacks that block in a way that no thread pool can detect. */
  private void block(int count) throws InterruptedException {
    CountDownLatch inside = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      callbacks.execute(
          () -> {
            inside.countDown();
            awaitQuietly(released);
          });
    }
    assertTrue(inside.await(TIMEOUT_SECONDS, TimeUnit.SECONDS), "not begun: " + inside);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void callbacksRunWhileAllThreadsButOneAreBlocked() throws Exception {
    block(CallbackExecutor.MAX_THREADS - 1);
    CountDownLatch ran = new CountDownLatch(1_000);
    for (int i = 0; i < 1_000; i++) {
      callbacks.execute(ran::countDown);
    }
    assertTrue(ran.await(TIMEOUT_SECONDS, TimeUnit.SECONDS), "not run: " + ran);
  }

  @Test
  void beyondTheBoundCallbacksWaitUntilOneIsDone() throws Exception {
    block(CallbackExecutor.MAX_THREADS);
    AtomicInteger before = new AtomicInteger();
    CountDownLatch ran = new CountDownLatch(1);
    callbacks.execute(
        () -> {
          before.set(released.getCount() == 0 ? 1 : -1);
          ran.countDown();
        });
    released.countDown();
    assertTrue(ran.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
    assertEquals(1, before.get());
  }

  @Test
  void threadsStarvedOfCpuDoNotGrowThePool() throws Exception {
    AtomicInteger started = new AtomicInteger();
    UnaryOperator<Runnable> starved =
        work -> {
          started.incrementAndGet();
          return () -> {
            awaitQuietly(released);
            work.run();
          };
        };
    try (CallbackExecutor pool = new CallbackExecutor(timer, reply -> false, 0, starved)) {
      for (int i = 0; i < 1_000; i++) {
        pool.execute(() -> {});
      }
      // The timer runs its tasks in order, so the pool has checked its queue by then.
      CountDownLatch checked = new CountDownLatch(1);
      ClientTimer.Alarm unused = timer.after(5 * CallbackExecutor.STALL_NANOS, checked::countDown);
      checked.await();
      assertEquals(Math.max(2, Runtime.getRuntime().availableProcessors()), started.get());
    }
  }

  @Test
  void queuedCallbacksRunOnCloseEvenIfEveryThreadIsBlocked() throws Exception {
    block(Math.max(2, Runtime.getRuntime().availableProcessors()));
    CountDownLatch ran = new CountDownLatch(1);
    // Close the timer first, so that the queue is no longer checked.
    timer.close();
    callbacks.execute(ran::countDown);
    callbacks.close();
    assertTrue(ran.await(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }
}
