package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.recipes.KeyRangeCache;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.raft.node.Agent;
import dev.balsa.server.platform.env.Environment;
import java.io.Closeable;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that loses a thread says so, and starts again by itself. */
@Timeout(180)
class RestartTest {

  private final OutOfMemoryError passing = new OutOfMemoryError("a passing one");

  @TempDir Path directory;

  private EmbeddedBalsa.Builder builder() {
    return EmbeddedBalsa.builder().directory(directory).log(new Said());
  }

  private static Environment environmentOf(EmbeddedBalsa balsa) {
    return (Environment) balsa.member(0).memberApi().background();
  }

  private void failInTheBackground(EmbeddedBalsa balsa) {
    Runnable task =
        () -> {
          Thread.currentThread().setUncaughtExceptionHandler((thread, expected) -> {});
          throw passing;
        };
    assertTrue(environmentOf(balsa).execute(task));
  }

  private static long put(BalsaClient client, String value) {
    return client.kv().put(Put.of("a", value).idempotent()).await().revision();
  }

  @Test
  void afterAnErrorInABackgroundTaskTheMemberReturnsAndItsCachesContinue() throws Exception {
    try (EmbeddedBalsa balsa = builder().start();
        BalsaClient client = balsa.clientBuilder().requestTimeout(Duration.ofHours(1)).build();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("a"))) {
      cache.awaitRevision(put(client, "1")).toCompletableFuture().join();
      StateLog states = new StateLog(balsa);
      failInTheBackground(balsa);
      assertSame(passing, states.await(EmbeddedState.FAILED).cause().orElseThrow());
      cache.awaitRevision(put(client, "2")).toCompletableFuture().join();
      assertEquals(2, cache.get("a").orElseThrow().version());
      assertEquals(EmbeddedState.STARTING, states.next().state());
      assertEquals(EmbeddedState.RUNNING, states.next().state());
      balsa.member(0).start(); // as a listener does that restarts the member after a delay
      assertThrows(IllegalStateException.class, balsa.member(0)::start);
    }
  }

  /** It holds a whole key index, and the next start needs room for another. */
  @Test
  void aMemberThatHasStartedAgainKeepsNothingOfTheServerThatFailed() throws Exception {
    try (EmbeddedBalsa balsa = builder().start()) {
      WeakReference<?> failed = new WeakReference<>(balsa.member(0).memberApi());
      StateLog states = new StateLog(balsa);
      failInTheBackground(balsa);
      states.await(EmbeddedState.FAILED);
      states.await(EmbeddedState.RUNNING);
      Eventually.until(
          "the failed server is collected",
          () -> {
            System.gc();
            return failed.get() == null;
          });
    }
  }

  @Test
  @SuppressWarnings("try") // the agent only has to be closed
  void anAgentThatDiesStopsTheMemberAndStoppingItEndsTheRestarts() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().log(new Said()).start();
        BalsaClient client = balsa.clientBuilder().requestTimeout(Duration.ofHours(1)).build()) {
      StateLog states = new StateLog(balsa);
      RuntimeException bug = new IllegalStateException("a bug");
      try (var unused = environmentOf(balsa).start(new Dying(bug))) {
        assertSame(bug, states.await(EmbeddedState.FAILED).cause().orElseThrow());
      }
      balsa.member(0).stop();
      assertFalse(balsa.member(0).lifecycle().recoversFrom(EmbeddedState.FAILED));
      if (balsa.state() == EmbeddedState.FAILED) { // on a slow machine, the restart came first
        assertThrows(UnavailableException.class, () -> client.kv().get("a").await());
      }
    }
  }

  @Test
  void closingCancelsARestartThatWaitsForAMajorityAndReportsNoFailure() throws Exception {
    Said log = new Said();
    EmbeddedBalsa balsa = builder().members(2).log(log).start();
    try (balsa) {
      StateLog states = new StateLog(balsa);
      balsa.member(1).stop();
      failInTheBackground(balsa);
      states.await(EmbeddedState.FAILED);
      assertEquals(balsa.member(0), states.await(EmbeddedState.STARTING).member());
    }
    assertEquals(EmbeddedState.STOPPED, balsa.member(0).state());
    assertFalse(balsa.member(0).isRunning());
    assertFalse(log.toString().contains("cannot start again"), log::toString);
    try (EmbeddedBalsa next = builder().members(2).start()) { // the directory is free
      assertEquals(2, put(next.client(), "1"));
    }
  }

  @Test
  @SuppressWarnings("try") // the lock only has to be held
  void aRestartThatFailsIsTriedAgainAndForcesNoNewCluster() throws Exception {
    builder().start().close();
    Said log = new Said();
    try (EmbeddedBalsa balsa = builder().flag("force-new-cluster", "true").log(log).start()) {
      var unused = balsa.client().cluster().addLearner(Ports.url(Ports.free())).await();
      StateLog states = new StateLog(balsa);
      Closeable lock;
      synchronized (
          balsa.member(0).lifecycle()) { // keeps the restart from taking the directory first
        failInTheBackground(balsa);
        assertSame(passing, states.await(EmbeddedState.FAILED).cause().orElseThrow());
        Eventually.until("the member stops", () -> !balsa.member(0).isRunning());
        lock = balsa.member(0).storage().lock();
      }
      try (lock) {
        assertEquals(EmbeddedState.STARTING, states.next().state());
        assertEquals(EmbeddedState.FAILED, states.next().state());
      }
      assertTrue(states.await(EmbeddedState.RUNNING).cause().isEmpty());
      assertTrue(log.toString().contains("starting it again in 2 s"), log::toString);
      assertEquals(2, balsa.client().cluster().members().await().size());
    }
  }

  @Test
  void theDelayDoublesUpToAMinute() {
    assertEquals(
        List.of(1L, 2L, 32L, 60L, 60L),
        IntStream.of(0, 1, 5, 6, 1_000)
            .mapToObj(restarts -> MemberSupervisor.delay(restarts).toSeconds())
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  @Tag("extended")
  void membersOutlastAHostThatRunsOutOfMemory(String members) throws Exception {
    assertSucceeds(HeapExhauster.class, members, "all members serve again");
  }

  @Test
  @Tag("extended")
  void aMemberThatIsClosedOnAFullHeapReleasesItsDirectory() throws Exception {
    assertSucceeds(FullHeapCloser.class, "", "the next member has the data");
  }

  private void assertSucceeds(Class<?> main, String argument, String success) throws Exception {
    Process application =
        ChildJvm.quick("-Xmx128m")
            .process(main, directory, argument)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      int exit = application.waitFor();
      String output = Files.readString(directory.resolve("output"));
      assertEquals(0, exit, output);
      assertTrue(output.contains(success), output);
    } finally {
      application.destroyForcibly();
    }
  }

  private record Dying(RuntimeException cause) implements Agent {
    @Override
    public String name() {
      return "dying";
    }

    @Override
    public int doWork(long nowNanos) {
      throw cause;
    }

    @Override
    public long deadlineNanos() {
      return Long.MAX_VALUE;
    }

    @Override
    public void onFailure(Throwable reported) {}

    @Override
    public void onClose() {}
  }
}
