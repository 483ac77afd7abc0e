package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RequestWarmupTest {

  @Test
  void everyRequestIsAnsweredAndNeitherThreadNorFileIsLeft()
      throws IOException, InterruptedException {
    assertEquals(RequestWarmup.ROUNDS, new RequestWarmup(() -> false).run());
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().contains("warm-up")) {
        thread.join(); // those of Netty end a moment later
      }
    }
    assertFalse(Files.exists(Path.of(System.getProperty("java.io.tmpdir"), "balsa-warm-up")));
  }

  @Test
  void itEndsWhenClientsKeepTheServerBusy() throws IOException {
    AtomicInteger checks = new AtomicInteger();
    assertEquals(3, new RequestWarmup(() -> checks.incrementAndGet() > 3).run());
  }

  @Test
  void itEndsWithTheProcessEvenInTheMiddleOfARequest() throws InterruptedException {
    AtomicInteger checks = new AtomicInteger();
    CountDownLatch begun = new CountDownLatch(1);
    RequestWarmup warmup =
        new RequestWarmup(
            () -> {
              begun.countDown();
              return checks.incrementAndGet() > RequestWarmup.ROUNDS;
            });
    Thread thread = new Thread(warmup::runOrLog);
    thread.start();
    begun.await();
    warmup.end(thread);
    thread.join();
    assertTrue(checks.get() < RequestWarmup.ROUNDS, checks.toString());
  }

  @Test
  void aFailureOfAnyKindEndsOnlyTheWarmUp() {
    RequestWarmup warmup =
        new RequestWarmup(
            () -> {
              throw new NoClassDefFoundError("of an incomplete installation");
            });
    assertDoesNotThrow(warmup::runOrLog);
  }
}
