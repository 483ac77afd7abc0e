package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No call of a map hangs because the application's code needs something that the caller has. */
@BalsaTest(shared = true)
@Timeout(120)
class BlockedFunctionsTest {

  private static final ScopedValue<SharedMap<String>> MAP = ScopedValue.newInstance();

  private final Object monitor = new Object();
  private final AtomicInteger blocked = new AtomicInteger();
  private final AtomicLong skippedNanos = new AtomicLong();
  private final Map<Runnable, Long> alarms = new ConcurrentHashMap<>();
  private BalsaClient.Builder builder;
  private BalsaClient client;
  private SharedMap<String> map;

  /** A client whose long alarms a test can bring forward. */
  private final class SkippingTime extends SystemEnvironment {
    @Override
    public long nanoTime() {
      return super.nanoTime() + skippedNanos.get();
    }

    @Override
    public Scheduler newScheduler() {
      Scheduler real = super.newScheduler();
      return new Scheduler() {
        @Override
        public Runnable after(long nanos, Runnable task) {
          alarms.put(task, nanos);
          Runnable cancel = real.after(nanos, () -> runOnce(task));
          return () -> {
            alarms.remove(task);
            cancel.run();
          };
        }

        @Override
        public void close() {
          real.close();
        }
      };
    }
  }

  private void runOnce(Runnable alarm) {
    if (alarms.remove(alarm) != null) {
      alarm.run();
    }
  }

  private void skipTheTimeout() {
    skippedNanos.addAndGet(Duration.ofMinutes(10).toNanos());
    List<Runnable> due = new ArrayList<>(alarms.keySet());
    due.removeIf(each -> alarms.getOrDefault(each, 0L) < Duration.ofMinutes(5).toNanos());
    due.forEach(this::runOnce);
  }

  @BeforeEach
  void connect(EmbeddedBalsa balsa) {
    builder = balsa.clientBuilder().requestTimeout(Duration.ofMinutes(10));
    new SkippingTime().applyTo(builder);
    client = builder.build();
    map = client.kv().map("blocked/", ValueCodec.text());
    map.put("id", "old").await();
  }

  @AfterEach
  void close() {
    client.close();
  }

  private String needsMonitor(String text) {
    blocked.incrementAndGet();
    synchronized (monitor) {
      blocked.decrementAndGet();
      return text;
    }
  }

  private RetryLaterException timesOut(Reply<?> reply) {
    Eventually.equal(1, blocked::get);
    skipTheTimeout();
    return assertThrows(RetryLaterException.class, reply::await);
  }

  @Test
  void aFunctionThatNeedsItsCallersMonitorFailsWithoutEffectAndSaysWhereItWaits() {
    List<Function<SharedMap<String>, Reply<?>>> calls =
        List.of(
            it -> it.compute("id", (_, _) -> needsMonitor("new")),
            it -> it.rewriteAll((_, _) -> needsMonitor("new")));
    for (var call : calls) {
      synchronized (monitor) {
        String message = timesOut(call.apply(map)).getMessage();
        assertTrue(message.contains("BlockedFunctionsTest.needsMonitor("), message);
        assertTrue(message.contains("blocked/id"), message);
        assertEquals("old", map.compute("id", (_, old) -> old).await());
      }
      Eventually.equal(0, blocked::get);
      assertEquals("old", map.compute("id", (_, old) -> old).await());
    }
  }

  @Test
  void soDoesACodec() {
    SharedMap<String> slow =
        client.kv().map("blocked/", ValueCodec.ofText(it -> it, this::needsMonitor));
    List<Function<SharedMap<String>, Reply<?>>> calls =
        List.of(
            it -> it.get("id"),
            it -> it.getEntry("id"),
            it -> it.getAll(List.of("id")),
            it -> it.page(null, 100),
            SharedMap::cache);
    for (var call : calls) {
      synchronized (monitor) {
        Reply<?> reply = call.apply(slow);
        if (!reply.isDone()) { // an embedded member may answer on this thread
          String message = timesOut(reply).getMessage();
          assertTrue(message.contains("BlockedFunctionsTest.needsMonitor("), message);
        }
      }
      Eventually.equal(0, blocked::get);
    }
  }

  @Test
  @Tag("extended") // it waits for a real timeout
  void aNewIndexDoesNotWaitForEverForOneThatIsBlocked(EmbeddedBalsa balsa) {
    try (BalsaClient hasty = balsa.clientBuilder().requestTimeout(Duration.ofSeconds(3)).build()) {
      var cache = hasty.kv().map("blocked/", ValueCodec.text()).cache().await();
      synchronized (monitor) {
        var first = cache.index(this::needsMonitor);
        map.put("id", "new").await();
        Eventually.equal(1, blocked::get);
        String message =
            assertThrows(RetryLaterException.class, () -> cache.index(String::length)).getMessage();
        assertTrue(message.contains("BlockedFunctionsTest.needsMonitor("), message);
        assertEquals(0, first.count("other"));
      }
    }
  }

  @Test
  void theBlockingViewWorksUnderAMonitorThatItsFunctionsAndItsCodecNeed() {
    var view = client.kv().map("blocked/", ValueCodec.ofText(it -> it, this::needsMonitor)).asMap();
    synchronized (monitor) {
      assertEquals("old+", view.merge("id", "+", (old, more) -> needsMonitor(old + more)));
      assertEquals("old+", view.putIfAbsent("id", "other"));
      assertTrue(view.replace("id", "old+", "new"));
      assertEquals(Map.of("id", "new"), Map.copyOf(view));
      assertEquals("new", view.get("id"));
    }
  }

  private static final class Initialized {
    static final String VALUE = MAP.get().asMap().merge("id", "+", (old, more) -> old + more);
  }

  @Test
  void theBlockingViewWorksInAStaticInitializer() {
    assertEquals("old+", ScopedValue.where(MAP, map).call(() -> Initialized.VALUE));
  }

  @Test
  void blockingCallersAndOthersShareOneWriteInTheOrderOfTheirCalls() throws Exception {
    TransactionGate gate = new TransactionGate();
    try (BalsaClient gated = builder.interceptors(gate).build();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      SharedMap<String> shared = gated.kv().map("blocked/", ValueCodec.text());
      CompletableFuture<Void> held = gate.close();
      Reply<Long> first = shared.put("id", "");
      held.join();
      for (int i = 0; i < 3; i++) {
        var unused = shared.compute("id", (_, old) -> old + "c");
        CompletableFuture<Thread> caller = new CompletableFuture<>();
        threads.execute(
            () -> {
              caller.complete(Thread.currentThread());
              shared
                  .asMap()
                  .compute(
                      "id",
                      (_, old) -> old + (caller.join() == Thread.currentThread() ? "v" : "?"));
            });
        Eventually.equal(Thread.State.WAITING, caller.join()::getState);
      }
      Reply<String> last = shared.compute("id", (_, old) -> old);
      gate.open();
      assertEquals("cvcvcv", last.await());
      assertEquals(first.await() + 1, shared.getEntry("id").await().orElseThrow().revision());
    }
  }

  @Test
  void anInterruptedCallerLeavesTheOthersGoingAndItsFunctionUnrun() {
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    Reply<String> last;
    synchronized (monitor) {
      var unused = map.compute("id", (_, old) -> needsMonitor(old + "1"));
      Thread caller =
          Thread.ofPlatform()
              .start(
                  () ->
                      thrown.complete(
                          assertThrows(
                              RuntimeException.class,
                              () -> map.asMap().compute("id", (_, _) -> "never"))));
      Eventually.equal(Thread.State.WAITING, caller::getState);
      last = map.compute("id", (_, old) -> old + "3");
      caller.interrupt();
      assertInstanceOf(OutcomeUnknownException.class, thrown.join());
    }
    assertEquals("old13", last.await());
  }

  @Test
  void theBlockingViewThrowsWhatItsFunctionThrows() {
    IllegalStateException own = new IllegalStateException();
    Function<String, String> failing =
        _ -> {
          throw own;
        };
    assertSame(
        own,
        assertThrows(
            RuntimeException.class,
            () -> map.asMap().compute("id", (_, old) -> failing.apply(old))));
    assertEquals(Optional.of("old"), map.get("id").await());
  }
}
