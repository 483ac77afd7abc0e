package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.RetryLaterException;
import dev.balsa.programs.Eventually;
import dev.balsa.server.BalsaServer;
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
      assertTrue(alarms.get(0).startsWith("NOSPACE: the store of member "), alarms.get(0));
    }
  }
}
