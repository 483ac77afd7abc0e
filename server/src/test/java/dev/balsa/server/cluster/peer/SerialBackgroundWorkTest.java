package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.env.SystemEnvironment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class SerialBackgroundWorkTest {

  @Test
  void runsWhenWokenAfterAWakeUpHasRunOutOfMemory() throws InterruptedException {
    Semaphore runs = new Semaphore(0);
    AtomicBoolean full = new AtomicBoolean(true);
    try (Environment environment =
        StandIn.of(
            Environment.class,
            new SystemEnvironment("test"),
            (method, arguments) -> {
              if (full.getAndSet(false)) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              return null;
            })) {
      SerialBackgroundWork background =
          new SerialBackgroundWork(environment, runs::release, failure -> {});
      assertThrows(OutOfMemoryError.class, background::wake);
      assertTrue(background.wake());
      assertTrue(runs.tryAcquire(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void reportsAFailureAndRunsAgainWhenWoken() throws InterruptedException {
    SystemEnvironment environment = new SystemEnvironment("test");
    IllegalStateException broken = new IllegalStateException("broken on purpose");
    CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
    Semaphore looks = new Semaphore(0);
    SerialBackgroundWork background =
        new SerialBackgroundWork(
            environment,
            () -> {
              looks.release();
              if (!failure.isDone()) {
                throw broken;
              }
            },
            failure::complete);
    assertTrue(background.wake());
    assertSame(broken, failure.join());
    looks.acquire();
    assertTrue(background.wake());
    assertTrue(looks.tryAcquire(60, TimeUnit.SECONDS));
    environment.close();
    assertEquals(0, looks.availablePermits());
  }
}
