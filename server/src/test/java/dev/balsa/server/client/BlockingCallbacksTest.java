package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Reply;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

/** More callbacks than the client has threads may wait for other replies. */
@BalsaTest
class BlockingCallbacksTest {

  private static final int CALLBACKS = 600;
  private static final int THREADS = 256;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final CountDownLatch saturated = new CountDownLatch(THREADS);

  /** Starts callbacks that go on only when they occupy all threads. */
  private CompletableFuture<Void> startCallbacks(BalsaClient client, IntConsumer body) {
    Thread caller = Thread.currentThread();
    List<CompletableFuture<Boolean>> callbacks = new ArrayList<>();
    while (callbacks.size() < CALLBACKS) {
      int number = callbacks.size();
      CompletableFuture<Boolean> callback =
          client
              .kv()
              .get("any")
              .thenApply(
                  found -> {
                    if (Thread.currentThread() == caller) { // the response was faster
                      return false;
                    }
                    saturated.countDown();
                    awaitSaturation();
                    body.accept(number);
                    return true;
                  });
      if (callback.getNow(true)) {
        callbacks.add(callback);
      }
    }
    return CompletableFuture.allOf(callbacks.toArray(CompletableFuture<?>[]::new));
  }

  private void awaitSaturation() {
    try {
      assertTrue(saturated.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void callbacksWaitForTheirOwnRequestsAndLocks(BalsaClient client) throws Exception {
    startCallbacks(
            client,
            number -> {
              if (number % 50 == 0) {
                HeldLock lock = client.locks().acquire("job", TIMEOUT).await(TIMEOUT);
                lock.unlock().await(TIMEOUT);
              }
              client.kv().put("k/" + number, "v").thenApply(put -> number).join();
            })
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertEquals("v", client.kv().get("k/599").await().orElseThrow().valueText());
  }

  @Test
  void callbacksWaitForARequestOfAnotherThread(BalsaClient client) throws Exception {
    CompletableFuture<Reply<?>> sent = new CompletableFuture<>();
    CompletableFuture<Void> callbacks =
        startCallbacks(client, number -> sent.join().await(TIMEOUT));
    awaitSaturation();
    sent.complete(client.kv().put("k", "v"));
    callbacks.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertTrue(client.kv().get("k").await().isPresent());
  }
}
