package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedCounter;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.client.FaultInterceptor.Step;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No timer, stream or chain of callbacks of the client ends because a call throws an error. */
@BalsaTest
@Tag("extended")
@Timeout(60)
class ThrowingCallsTest {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final FaultInterceptor faults = new FaultInterceptor();
  private BalsaClient client;
  private BalsaClient other;

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    client = balsa.clientBuilder().interceptors(faults).build();
    other = balsa.client();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @ParameterizedTest
  @EnumSource
  void anAcquisitionThatThrowsEndsAndLeavesNoKey(Step step) throws Exception {
    client.locks().acquire("job", TTL).await().unlock().await();
    CompletableFuture<Void> thrown = faults.throwOnce("Txn", step);
    client
        .locks()
        .acquire("job", TTL)
        .thenCompose(HeldLock::unlock)
        .exceptionally(failure -> null)
        .get(TIMEOUT.toSeconds(), SECONDS);
    assertTrue(thrown.isDone());
    assertTrue(other.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
  }

  @ParameterizedTest
  @EnumSource
  void aReleaseThatThrowsFreesTheLock(Step step) {
    HeldLock held = client.locks().acquire("job", client.leases().grant(TTL).await()).await();
    CompletableFuture<Void> thrown = faults.throwOnce("Txn", step);
    held.close();
    assertTrue(other.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
    assertTrue(thrown.isDone());
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "START", "SEND", "RECEIVE"})
  void aWaiterGetsItsTurnAfterItsWatchHasThrown(Step step) {
    HeldLock held = other.locks().acquire("job", TTL).await();
    CompletableFuture<Void> thrown = faults.throwOnce("Watch", step);
    Reply<HeldLock> waiting = client.locks().acquire("job", TTL);
    thrown.join();
    held.unlock().await();
    assertTrue(waiting.await(TIMEOUT).fence() > held.fence());
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "START", "SEND", "RECEIVE"})
  void aCacheCatchesUpAfterItsWatchHasThrown(Step step) throws Exception {
    CompletableFuture<Void> thrown = faults.throwOnce("Watch", step);
    try (KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("c/"))) {
      thrown.join();
      long revision = other.kv().put("c/a", "1").await().revision();
      cache.awaitRevision(revision).toCompletableFuture().get(TIMEOUT.toSeconds(), SECONDS);
      assertEquals("1", cache.get("c/a").orElseThrow().valueText());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCounterGoesOnAfterAnAdditionHasThrown(Step step) {
    SharedCounter counter = client.kv().counter("hits");
    counter.incrementAndGet().await();
    CompletableFuture<Void> thrown = faults.throwOnce("Txn", step);
    try {
      assertEquals(2, counter.incrementAndGet().await(TIMEOUT));
    } catch (BalsaException e) {
      assertEquals(OutcomeUnknownException.class, e.getClass());
    }
    assertTrue(thrown.isDone());
    long next = counter.incrementAndGet().await(TIMEOUT);
    assertTrue(next == 2 || next == 3, () -> "counted twice: " + next);
  }

  @Test
  void requestsThatThrowGiveBackTheirPlacesInTheQueue() {
    faults.throwAlways("Put", Step.CREATE);
    for (int i = 0; i < 1_100; i++) {
      assertThrows(BalsaException.class, client.kv().put("a", "")::await);
    }
    assertEquals(0, client.kv().delete("a").await(TIMEOUT).deleted());
  }

  @Test
  void aReplyCompletesAlthoughTheExecutorThrowsOnce(EmbeddedBalsa balsa) {
    AtomicBoolean thrown = new AtomicBoolean();
    Executor executor =
        task -> {
          if (thrown.compareAndSet(false, true)) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          new Thread(task).start();
        };
    try (LogTap log =
            new LogTap("dev.balsa.client.engine.threads.Callbacks", LogRecord::getMessage);
        BalsaClient own = balsa.clientBuilder().executor(executor).build()) {
      assertTrue(own.kv().put("a", "").await(TIMEOUT).revision() > 0);
      assertEquals(List.of("the callback executor failed; will retry"), log.lines);
    }
  }

  @Test
  void leaderWorkCampaignsAgainAfterItsCampaignHasThrown() throws Exception {
    CompletableFuture<Void> thrown = faults.throwOnce("LeaseGrant", Step.CREATE);
    client.kv().get("connected").await();
    AtomicBoolean worked = new AtomicBoolean();
    try (LeaderWork work = LeaderWork.start(client, "boss", "me", any -> worked.set(true))) {
      work.ended().toCompletableFuture().get();
      assertTrue(thrown.isDone() && worked.get());
    }
  }
}
