package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import dev.balsa.client.MonitorGraph.Nesting;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Asserts the rules for threads, monitors and callbacks in the package's documentation. */
class ThreadingRulesTest {

  /** From the outside in. All other monitors come last. */
  private static final List<Set<String>> ORDER =
      List.of(
          Set.of("RangeFollower.order", "MapFeed.order"),
          Set.of("LeaderWork", "Observation", "QueueEntry", "SessionPool", "SessionUse"),
          Set.of("StreamOpener"),
          Set.of("LocalFailover"),
          Set.of("EndpointPool"),
          Set.of("Dispatcher"));

  private final Set<String> called = new TreeSet<>();
  private final List<String> violations = new ArrayList<>();
  private int inExecutor;

  private static long level(String monitor) {
    return ORDER.stream().takeWhile(each -> !each.contains(monitor)).count();
  }

  @Test
  void monitorsAreTakenFromTheOutsideIn() throws IOException {
    Path build = Path.of(System.getProperty("test.build.directory", "target"));
    Map<Nesting, String> nestings =
        new MonitorGraph(build.resolve("classes/dev/balsa/client")).nestings();
    assertTrue(nestings.containsKey(new Nesting("StreamOpener", "WatchBuffer")));
    nestings.keySet().removeIf(each -> level(each.outer()) < level(each.inner()));
    assertEquals(Map.of(), nestings);
  }

  /** One thread is the timer and the event loop here, so the test hangs if either waits. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callbacksGoThroughTheExecutorAndRunUnderNoMonitor(boolean direct) {
    FakeCluster cluster = new FakeCluster();
    FakeLocalMember local = new FakeLocalMember();
    BalsaClient.Builder builder = cluster.client(FakeCluster.URLS[0]).channels(local);
    if (direct) {
      inExecutor++;
    } else {
      builder.executor(callback -> cluster.time.in(0, () -> runInExecutor(callback)));
    }
    try (BalsaClient client = builder.build()) {
      Watcher ignored = client.watches().listen(Watch.key("k").withProgress(), new Listener());
      var unused =
          client
              .leases()
              .grant(Duration.ofSeconds(5))
              .thenCompose(Lease::lost)
              .thenRun(() -> check("lost"));
      cluster.time.pass(1_000);
      for (FakeCluster.Member each : cluster.members) {
        each.suffer(Fault.FROZEN);
        cluster.publishEvent();
        request(client);
        cluster.time.pass(6_000);
      }
      request(client);
      local.failForGood();
      cluster.time.pass(11_000);
    }
    assertEquals(List.of(), violations);
    assertEquals("[batch, disconnected, end, failure, lost, result, resumed]", called.toString());
  }

  private void request(BalsaClient client) {
    for (Reply<?> each : List.of(client.kv().get("k"), client.kv().put("k", "v"))) {
      var unused =
          each.whenComplete((result, failure) -> check(failure == null ? "result" : "failure"));
    }
  }

  private void runInExecutor(Runnable callback) {
    inExecutor++;
    callback.run();
    inExecutor--;
  }

  private void check(String callback) {
    called.add(callback);
    if (inExecutor == 0) {
      violations.add(callback + " outside the executor");
    }
    long[] self = {Thread.currentThread().threadId()};
    for (MonitorInfo each :
        ManagementFactory.getThreadMXBean()
            .getThreadInfo(self, true, false)[0]
            .getLockedMonitors()) {
      if (String.valueOf(each.getLockedStackFrame()).contains("dev.balsa.client.")) {
        violations.add(callback + " under " + each.getLockedStackFrame());
      }
    }
  }

  private final class Listener implements WatchListener {
    @Override
    public void onBatch(WatchBatch batch) {
      check("batch");
    }

    @Override
    public void onDisconnected(BalsaException cause) {
      check("disconnected");
    }

    @Override
    public void onResumed(long revision) {
      check("resumed");
    }

    @Override
    public void onEnd(RuntimeException reason) {
      check("end");
    }
  }
}
