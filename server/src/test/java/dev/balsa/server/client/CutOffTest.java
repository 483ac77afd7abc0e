package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Watch;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.cluster.Relay;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * A client whose ways to three members fall silent or are cut. For how long is the property {@code
 * client.cut.seconds}; what the client costs meanwhile is printed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CutOffTest {

  private static final int MEMBERS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CUT = Duration.ofSeconds(Long.getLong("client.cut.seconds", 2));
  private static final Duration TTL = Duration.ofSeconds(1);

  /** A pause is at least half of the longest one from the sixth attempt on. */
  private static final int ATTEMPTS_AT_FIRST = 8;

  private static final long MIN_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Of the client's clock: its beat, and what attempts and leases add. */
  private static final int MAX_WAKE_UPS_PER_SECOND = 30;

  private EmbeddedBalsa members;
  private BalsaClient near;
  private List<Relay> ways;
  private BalsaClient far;

  @BeforeAll
  void form() {
    members = EmbeddedBalsa.builder().members(MEMBERS).listen().start();
  }

  @AfterAll
  void stop() {
    members.close();
  }

  @BeforeEach
  void connect() {
    near =
        BalsaClient.builder()
            .endpoints(members.endpoints().toArray(String[]::new))
            .requestTimeout(TIMEOUT)
            .build();
    ways = new ArrayList<>();
    for (String endpoint : members.endpoints()) {
      ways.add(new Relay(URI.create(endpoint).getPort()));
    }
  }

  @AfterEach
  void disconnect() {
    far.close();
    near.close();
    ways.forEach(Relay::close);
  }

  private BalsaClient.Builder throughTheProxies() {
    return BalsaClient.builder()
        .endpoints(ways.stream().map(Relay::endpoint).toArray(String[]::new))
        .requestTimeout(TIMEOUT);
  }

  @Test
  void theClientFailsOverFromASilentMember() {
    far = throughTheProxies().silenceLimit(Duration.ofMillis(200)).build();
    Recorder seen = Recorder.of(far, Watch.prefix("silent/"));
    Lease lease = far.leases().grant(Duration.ofSeconds(20)).await();
    lease.put("alive", "yes").await();
    List<String> expected = new ArrayList<>();
    // The stream of the watch is at one of them, and moves: each is silent once.
    for (Relay way : ways) {
      way.swallow();
      near.kv().put("silent/" + expected.size(), "1").await();
      expected.add("silent/" + expected.size() + "=1");
      assertEquals(expected, seen.awaitChanges(expected.size()));
      assertEquals("yes", far.kv().get("alive").await().orElseThrow().valueText());
      way.restore();
    }
    assertTrue(seen.disconnects() > 0);
    assertTrue(lease.isAlive());
    seen.watcher().close();
    assertEquals(expected, seen.changes());
    lease.close();
  }

  @Test
  @Tag("extended")
  void aPartitionIsCheapAndAfterwardsWatchesResumeAndLeasesSurviveOrAreReportedLost() {
    far = throughTheProxies().build();
    Recorder seen = Recorder.of(far, Watch.prefix("cut/"));
    Lease lives = far.leases().grant(CUT.multipliedBy(2).plus(TIMEOUT)).await();
    lives.put("lives", "yes").await();
    Lease ends = far.leases().grant(TTL).await();
    ends.put("ends", "yes").await();
    ways.forEach(Relay::cut);
    Cost before = Cost.now(attempts());
    LeaseLostException lost = ends.lost().await(TIMEOUT);
    assertTrue(lost.getMessage().contains("in time"), lost.getMessage());
    assertFalse(ends.isAlive());
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      near.kv().put("cut/" + i % 7, "" + i).await();
      expected.add("cut/" + i % 7 + "=" + i);
    }
    Duration left = CUT.minusNanos(System.nanoTime() - before.nanos());
    if (!left.isNegative()) {
      assertThrows(OutcomeUnknownException.class, () -> lives.lost().await(left));
    }
    Cost.now(attempts()).checkSince(before);
    ways.forEach(Relay::restore);
    assertEquals(expected, seen.awaitChanges(expected.size()));
    assertTrue(lives.isAlive());
    Renewals.awaitNext(lives);
    far.kv().get("lives").await();
    assertEquals("yes", near.kv().get("lives").await().orElseThrow().valueText());
    seen.watcher().close();
    assertEquals(expected, seen.changes());
    lives.close();
  }

  private int attempts() {
    return ways.stream().mapToInt(Relay::connections).sum();
  }

  /** What the clients of this JVM have done so far. */
  private record Cost(long nanos, long cpuNanos, long wakeUps, int attempts) {

    static Cost now(int attempts) {
      ThreadMXBean threads = ManagementFactory.getThreadMXBean();
      long cpuNanos = 0;
      long wakeUps = 0;
      for (ThreadInfo each : threads.getThreadInfo(threads.getAllThreadIds())) {
        if (each == null) {
          continue;
        }
        String name = each.getThreadName();
        if (name.matches("balsa-client-(timer|\\d+)") || name.startsWith("grpc-default-")) {
          cpuNanos += Math.max(0, threads.getThreadCpuTime(each.getThreadId()));
        }
        if (name.equals("balsa-client-timer")) {
          wakeUps += each.getWaitedCount();
        }
      }
      return new Cost(System.nanoTime(), cpuNanos, wakeUps, attempts);
    }

    /** Counts what was done, which is right on a slow machine too; the rest is only told. */
    void checkSince(Cost before) {
      double seconds = (nanos - before.nanos()) / 1e9;
      int tried = attempts - before.attempts();
      long woken = wakeUps - before.wakeUps();
      System.out.printf(
          "cut off for %.1f s: %d attempts to connect to %d members, %d wake-ups of the clock,"
              + " processor %.2f %%%n",
          seconds, tried, MEMBERS, woken, (cpuNanos - before.cpuNanos()) / 1e7 / seconds);
      double triedMax = MEMBERS * (ATTEMPTS_AT_FIRST + seconds * 1e9 / MIN_PAUSE_NANOS);
      assertTrue(tried <= triedMax, tried + " attempts");
      assertTrue(tried >= MEMBERS, tried + " attempts");
      // Two clients have a clock.
      assertTrue(woken <= 2 * MAX_WAKE_UPS_PER_SECOND * (1 + seconds), woken + " wake-ups");
    }
  }
}
