package dev.balsa.server.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.recipes.LeaderWork;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code LeaderWork} keeps the leadership for as long as its task runs, and no longer. */
@BalsaTest
@Timeout(120)
class LeaderWorkTest {

  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  /** Finishes its job despite an interrupt, and returns with the interrupt still set. */
  private final LeaderWork.Work job =
      leadership -> {
        started.complete(null);
        mayEnd.join();
      };

  private static Optional<KeyValue> leader(BalsaClient client) {
    return client.elections().leader("boss").await();
  }

  @Test
  @Tag("extended")
  void closingWaitsForAJobThatTakesSeveralSecondsToEnd(BalsaClient client) throws Exception {
    LeaderWork work = LeaderWork.start(client, "boss", "me", job);
    started.get();
    FutureTask<Void> closing = new FutureTask<>(work::close, null);
    new Thread(closing).start();
    assertThrows(TimeoutException.class, () -> closing.get(7, SECONDS));
    mayEnd.complete(null);
    closing.get();
    assertEquals(Optional.empty(), leader(client));
  }

  @Test
  void aJobThatOutlastsTheTimeoutKeepsTheLeadershipUntilItEnds(BalsaClient client)
      throws Exception {
    LeaderWork work = LeaderWork.start(client, "boss", "me", job);
    started.get();
    assertFalse(work.close(Duration.ZERO));
    assertTrue(leader(client).isPresent());
    mayEnd.complete(null);
    assertTrue(work.close(Duration.ofMinutes(1)));
    assertEquals(Optional.empty(), leader(client));
  }

  @Test
  @Tag("extended")
  void campaignsThatKeepFailingCauseOneWarning(EmbeddedBalsa balsa) throws Exception {
    AtomicInteger grants = new AtomicInteger();
    ClientInterceptor outage =
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            if (method.getFullMethodName().endsWith("Grant") && grants.incrementAndGet() <= 3) {
              throw new IllegalStateException("an outage");
            }
            return next.newCall(method, options);
          }
        };
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(LeaderWork.class.getName());
    log.setFilter(line -> !lines.add(line.getMessage()));
    try (BalsaClient client = balsa.clientBuilder().interceptors(outage).build()) {
      LeaderWork.start(client, "boss", "me", any -> {}).ended().toCompletableFuture().get();
    } finally {
      log.setFilter(null);
    }
    assertEquals(List.of("cannot campaign, and keeps trying: boss"), lines);
  }

  @Test
  void aLostLeaseTakesOneLineWithoutAStackTrace(BalsaClient client) throws Exception {
    CompletableFuture<LogRecord> line = new CompletableFuture<>();
    CountDownLatch leading = new CountDownLatch(1);
    Logger log = Logger.getLogger(LeaderWork.class.getName());
    log.setFilter(each -> !line.complete(each));
    LeaderWork work =
        LeaderWork.start(
            client,
            "boss",
            "me",
            any -> {
              leading.countDown();
              new CountDownLatch(1).await();
            });
    try {
      leading.await();
      long lease = client.kv().get(Get.prefix("boss")).await().kvs().get(0).lease();
      client.leases().revoke(lease).await();

      assertNull(line.get().getThrown());
      assertTrue(line.get().getMessage().startsWith("lost leadership: boss: "));
      assertFalse(line.get().getMessage().endsWith("null"), line.get().getMessage());
    } finally {
      work.close();
      log.setFilter(null);
    }
  }

  @Test
  void aJobMayCloseItsOwnWork(BalsaClient client) throws Exception {
    CompletableFuture<LeaderWork> own = new CompletableFuture<>();
    own.complete(
        LeaderWork.start(client, "boss", "me", any -> own.get().close(Duration.ofDays(1))));
    own.get().ended().toCompletableFuture().get();
    assertEquals(Optional.empty(), leader(client));
  }

  @Test
  void theLeaseHasTheChosenTimeToLive(BalsaClient client) throws Exception {
    try (LeaderWork work = LeaderWork.start(client, "boss", "me", Duration.ofSeconds(77), job)) {
      started.get();
      assertFalse(work.ended().toCompletableFuture().isDone());
      long lease = leader(client).orElseThrow().lease();
      assertEquals(77, client.leases().info(lease).await().grantedSeconds());
      mayEnd.complete(null);
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> LeaderWork.start(client, "boss", "me", Duration.ZERO, job));
  }

  @Test
  void onlyTheWorkWhoseTaskRunsSaysThatItLeads(BalsaClient client) {
    try (LeaderWork first = LeaderWork.start(client, "leads", "first", job)) {
      started.join();
      try (LeaderWork second = LeaderWork.start(client, "leads", "second", job)) {
        assertTrue(first.isLeader());
        assertFalse(second.isLeader());
        mayEnd.complete(null);
        first.ended().toCompletableFuture().join();
        assertFalse(first.isLeader());
      }
    }
  }
}
