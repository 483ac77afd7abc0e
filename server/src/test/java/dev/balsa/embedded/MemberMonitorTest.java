package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.RetryLaterException;
import dev.balsa.programs.Eventually;
import dev.balsa.server.BalsaServer;
import io.grpc.Status;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an application's monitoring learns of its member. */
@Timeout(120)
class MemberMonitorTest {

  /** Returns a monitor that still finds the server running when it begins to read. */
  private static MemberMonitor overtakenBy(BalsaServer stopped) {
    Queue<BalsaServer> once = new ArrayDeque<>(List.of(stopped));
    return new MemberMonitor(() -> Optional.ofNullable(once.poll()));
  }

  @Test
  void aMemberThatStopsDuringAScrapeCountsAsDown(@TempDir Path directory) throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(directory).start()) {
      EmbeddedMember member = balsa.member(0);
      BalsaServer server = member.serving().orElseThrow();
      member.stop();

      assertEquals(member.monitor().metrics(), overtakenBy(server).metrics());
      assertEquals(Map.of(), overtakenBy(server).valuesWithoutLabels());
      StringWriter page = new StringWriter();
      overtakenBy(server).writeMetrics(page);
      assertEquals(
          "# TYPE etcd_server_has_leader gauge\netcd_server_has_leader 0\n", page.toString());
    }
  }

  @Test
  void aFullStoreNamesItsLimitAndItsFlagAndKeepsEtcdsWordingOnTheWire() {
    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder().listen().flag("quota-backend-bytes", "1024").start();
        BalsaClient remote = BalsaClient.connect(balsa.endpoints().get(0))) {
      for (BalsaClient client : List.of(balsa.client(), remote)) {
        RetryLaterException full =
            assertThrows(RetryLaterException.class, client.kv().put("a", "1".repeat(2_000))::await);
        assertTrue(full.getMessage().contains("quota is 1 KiB"), full::getMessage);
        assertTrue(full.getMessage().contains("quota-backend-bytes"), full::getMessage);
        assertEquals(
            "etcdserver: mvcc: database space exceeded",
            Status.fromThrowable(full).getDescription());
      }
    }
  }

  @Test
  void oneCallGivesTheMetricsOfTheMemberWithoutThoseOfTheJvm() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      MemberMonitor monitor = balsa.member(0).monitor();
      StringWriter all = new StringWriter();
      monitor.writeMetrics(all);
      List<String> own = typeLines(monitor.scrapeWithoutJvm());

      assertTrue(own.contains("# TYPE etcd_server_has_leader gauge"), own::toString);
      assertEquals(
          typeLines(all.toString()).stream()
              .filter(line -> line.matches("# TYPE (etcd|balsa|grpc_server|os_fd|promhttp)_.*"))
              .toList(),
          own);
    }
  }

  private static List<String> typeLines(String page) {
    return page.lines().filter(line -> line.startsWith("# TYPE")).toList();
  }

  @Test
  void anAlarmNamesItsKindOnce() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("quota-backend-bytes", "1").start()) {
      List<String> alarms =
          Eventually.value(
              "an alarm",
              () -> {
                assertThrows(RetryLaterException.class, balsa.client().kv().put("a", "1")::await);
                return balsa.member(0).monitor().status().orElseThrow().alarms();
              },
              raised -> !raised.isEmpty());
      assertTrue(alarms.get(0).startsWith("full-store: the store of member "), alarms.get(0));
    }
  }
}
