package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The application knows the state of its member, and never waits for one that is gone. */
@Timeout(120)
class EmbeddedStateTest {

  /** Longer than the timeout of the test, so that only a prompt failure passes. */
  private static final Duration FOREVER = Duration.ofHours(1);

  private final int[] ports = Ports.free(2);

  /** One of two members that need each other for a majority. */
  private EmbeddedBalsa.Builder oneOfTwo(int index) {
    return EmbeddedBalsa.builder()
        .name("app-" + index)
        .flag("listen-peer-urls", Ports.url(ports[index]))
        .flag("initial-advertise-peer-urls", Ports.url(ports[index]))
        .flag("strict-reconfig-check", "false")
        .flag(
            "initial-cluster",
            "app-0=%s,app-1=%s".formatted(Ports.url(ports[0]), Ports.url(ports[1])));
  }

  @Test
  void aListenerReceivesTheCurrentStateAndEveryChange() throws Exception {
    EmbeddedBalsa balsa = EmbeddedBalsa.start();
    StateLog log = new StateLog(balsa);
    balsa.member(0).stop();
    balsa.member(0).start();
    assertEquals(1.0, balsa.member(0).metrics().get("etcd_server_has_leader"));
    balsa.close();
    assertEquals(EmbeddedState.RUNNING, log.next().state());
    assertEquals(EmbeddedState.STOPPED, log.next().state());
    assertEquals(EmbeddedState.STARTING, log.next().state());
    assertEquals(EmbeddedState.RUNNING, log.next().state());
    assertEquals(
        new StateChange(balsa.member(0), EmbeddedState.STOPPED, Optional.empty()), log.next());
  }

  @Test
  void aStartThatTimesOutNamesTheMemberThatIsMissing() {
    assertTimeoutNames("cannot reach app-1 at " + Ports.url(ports[1]), oneOfTwo(0));
  }

  /** A member needs a moment to find out what is missing, and longer on a busy machine. */
  static void assertTimeoutNames(String cause, EmbeddedBalsa.Builder alone) {
    String message = "";
    for (long millis = 600; !message.contains(cause); millis *= 2) {
      assertTrue(millis < 30_000, message);
      alone.startTimeout(Duration.ofMillis(millis));
      message = assertThrows(UncheckedIOException.class, alone::start).getMessage();
      String expected = "app-0 was not ready within the start timeout of " + millis + " ms: ";
      assertTrue(message.startsWith(expected), message);
    }
  }

  @Test
  void aBackgroundStartReturnsAtOnceAndRequestsWaitForIt() {
    try (EmbeddedBalsa first = oneOfTwo(0).startAsync();
        BalsaClient waiting = first.clientBuilder().requestTimeout(FOREVER).build();
        BalsaClient hasty = first.clientBuilder().requestTimeout(Duration.ofMillis(50)).build()) {
      assertEquals(EmbeddedState.STARTING, first.state());
      var read = waiting.kv().get("a");
      String message =
          assertThrows(UnavailableException.class, () -> hasty.kv().get("a").await()).getMessage();
      assertTrue(message.contains("member app-0 is still starting"), message);
      assertFalse(first.ready().isDone());
      try (EmbeddedBalsa second = oneOfTwo(1).start()) {
        assertSame(first, first.ready().join());
        assertEquals(Optional.empty(), read.await());
        assertEquals(EmbeddedState.RUNNING, second.state());
      }
    }
  }

  @Test
  void closingEndsABackgroundStart() {
    EmbeddedBalsa alone = oneOfTwo(0).startAsync();
    alone.close();
    assertThrows(CompletionException.class, alone.ready()::join);
    assertEquals(EmbeddedState.STOPPED, alone.state());
  }

  @Test
  void aBackgroundStartThatFailsReportsTheCauseEverywhere(@TempDir Path directory)
      throws Exception {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().directory(directory).log(new Said());
    try (EmbeddedBalsa owner = builder.start();
        EmbeddedBalsa second = builder.startAsync();
        BalsaClient client = second.clientBuilder().requestTimeout(FOREVER).build()) {
      var put = client.kv().put("a", "1");
      Throwable cause = new StateLog(second).await(EmbeddedState.FAILED).cause().orElseThrow();
      assertEquals(Optional.of(cause), second.failure());
      assertEquals(
          "the embedded member m1 has failed: " + cause.getMessage(),
          assertThrows(UnavailableException.class, put::await).getMessage());
      assertThrows(CompletionException.class, second.ready()::join);
      assertEquals(EmbeddedState.RUNNING, owner.state());
      try (KeyRangeCache neverLoaded = KeyRangeCache.follow(client, KeyRange.prefix("a"))) {
        assertThrows(CompletionException.class, neverLoaded.ready().toCompletableFuture()::join);
        assertThrows(UnavailableException.class, () -> neverLoaded.get("a"));
      }
    }
  }

  @Test
  void afterARemovalRequestsAndCachesFailAtOnce() throws Exception {
    try (EmbeddedBalsa first = oneOfTwo(0).log(new Said()).startAsync();
        EmbeddedBalsa second = oneOfTwo(1).start();
        BalsaClient client = first.ready().join().clientBuilder().requestTimeout(FOREVER).build();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("a"))) {
      cache.ready().toCompletableFuture().join();
      if (first.member(0).isLeader()) { // the other member could not finish the removal alone
        client.maintenance().moveLeader(client.endpoints().get(0), second.member(0).id()).await();
      }
      var unused = second.client().cluster().remove(first.member(0).id()).await();
      assertTrue(new StateLog(first).await(EmbeddedState.REMOVED).cause().isPresent());
      String reason = "the embedded member app-0 was removed from its cluster";
      assertEquals(
          reason,
          assertThrows(UnavailableException.class, () -> client.kv().put("a", "1").await())
              .getMessage());
      CompletionException end =
          assertThrows(CompletionException.class, cache.ended().toCompletableFuture()::join);
      assertInstanceOf(UnavailableException.class, end.getCause());
      assertEquals(
          reason, assertThrows(UnavailableException.class, () -> cache.get("a")).getMessage());
    }
  }

  @Test
  void aCacheThatHasEndedBeforeItsFirstLoadAcceptsListeners() {
    EmbeddedBalsa balsa = EmbeddedBalsa.start();
    try (BalsaClient client = balsa.clientBuilder().build()) {
      balsa.close();
      try (KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("a"))) {
        assertThrows(CompletionException.class, cache.ended().toCompletableFuture()::join);
        cache.listen((key, before, after) -> {});
        assertThrows(CompletionException.class, cache.ready().toCompletableFuture()::join);
      }
    }
  }

  @Test
  void aClientThatOutlivesItsServerSaysSo() {
    EmbeddedBalsa balsa = EmbeddedBalsa.start();
    try (BalsaClient client = balsa.clientBuilder().requestTimeout(FOREVER).build()) {
      balsa.close();
      assertEquals(
          "the EmbeddedBalsa is closed",
          assertThrows(UnavailableException.class, () -> client.kv().get("a").await())
              .getMessage());
    }
  }

  @Test
  void warningsReachTheLogOfTheJvm() {
    CompletableFuture<Void> warned = new CompletableFuture<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            if (new SimpleFormatter().formatMessage(line).contains("is full (NOSPACE)")) {
              warned.complete(null);
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger jvm = Logger.getLogger("dev.balsa.embedded");
    jvm.addHandler(handler);
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("quota-backend-bytes", "1").start()) {
      assertThrows(
          RuntimeException.class, () -> balsa.client().kv().put("a", "x".repeat(9_000)).await());
      Eventually.until("the warning", warned::isDone);
    } finally {
      jvm.removeHandler(handler);
    }
  }
}
