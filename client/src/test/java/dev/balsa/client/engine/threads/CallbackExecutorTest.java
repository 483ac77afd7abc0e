package dev.balsa.client.engine.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.env.ClientEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The threads of callbacks. {@code OccupiedCarriersTest} has the case that no carrier is free. */
@Timeout(60)
class CallbackExecutorTest {

  private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

  private final ClientTimer timer = new ClientTimer(ClientEnvironment.system());
  private final CallbackExecutor callbacks = new CallbackExecutor(timer);
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  @AfterEach
  void close() {
    released.complete(null);
    callbacks.close();
    timer.close();
  }

  private void block(Executor executor, int count) throws InterruptedException {
    CountDownLatch inside = new CountDownLatch(count);
    for (int i = 0; i < count; i++) {
      executor.execute(
          () -> {
            inside.countDown();
            released.join();
          });
    }
    inside.await();
  }

  private static Thread threadOf(Executor executor) {
    return CompletableFuture.supplyAsync(Thread::currentThread, executor).join();
  }

  @Test
  void aThousandBlockedCallbacksDelayNoOther() throws InterruptedException {
    block(callbacks, 1_000);
    Thread thread = threadOf(callbacks);
    assertTrue(thread.getName().matches("balsa-client-\\d+"), thread.getName());
  }

  @Test
  void aCallbackTakesNoCarrierFromTheApplicationAndDoesNotKeepTheJvmAlive() {
    Thread thread = threadOf(callbacks);
    assertFalse(thread.isVirtual());
    assertTrue(thread.isDaemon());
  }

  @Test
  @Tag("extended")
  void anIdleThreadEnds() throws InterruptedException {
    assertTrue(threadOf(callbacks).join(Duration.ofSeconds(50)));
  }

  @Test
  void aCallbackInheritsNothingFromTheThreadThatQueuesIt() {
    ClassLoader ofBuilder = Thread.currentThread().getContextClassLoader();
    CompletableFuture<String> tenant = new CompletableFuture<>();
    CompletableFuture<ClassLoader> loader = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(
            () -> {
              TENANT.set("of another request");
              Thread.currentThread().setContextClassLoader(null);
              callbacks.execute(() -> tenant.complete(TENANT.get()));
              callbacks.execute(
                  () -> loader.complete(Thread.currentThread().getContextClassLoader()));
            });
    assertNull(tenant.join());
    assertSame(ofBuilder, loader.join());
  }

  @Test
  void aCallbacksInterruptDoesNotReachTheNextOne() {
    List<CompletableFuture<Boolean>> interrupted = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      callbacks.execute(() -> Thread.currentThread().interrupt());
      interrupted.add(CompletableFuture.supplyAsync(Thread::interrupted, callbacks));
    }
    assertEquals(0, interrupted.stream().filter(CompletableFuture::join).count());
  }

  @Test
  void noThreadOutlastsClose() throws InterruptedException {
    Thread thread = threadOf(callbacks);
    callbacks.close();
    thread.join();
  }

  @Test
  void closeRunsQueuedCallbacksAndLeavesBlockedOnesAlone() throws InterruptedException {
    block(callbacks, 10);
    timer.close();
    CompletableFuture<Void> queued = CompletableFuture.runAsync(() -> {}, callbacks);
    callbacks.close();
    queued.join();
    assertThrows(RejectedExecutionException.class, () -> callbacks.execute(() -> {}));
  }
}
