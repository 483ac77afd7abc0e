package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.AlarmRequest.AlarmAction;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HistorySettings;
import dev.balsa.server.config.MemorySettings;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that has run alone loses no room when it gets {@code join}. */
class GrownMemberTest {

  @TempDir private Path directory;

  private EmbeddedBalsa.Builder alone() {
    return EmbeddedBalsa.builder().directory(directory).log(new Said());
  }

  private EmbeddedBalsa.Builder grown() {
    int port = Ports.free();
    return alone().join("127.0.0.1:" + port).port(port).voters(1);
  }

  private static List<Object> limits(EmbeddedBalsa balsa) {
    BalsaConfig config = balsa.member(0).config();
    return List.of(
        config.quotaBytes(),
        config.autoCompaction(),
        config.get(HistorySettings.EARLY_COMPACTION),
        MemorySettings.plan(config));
  }

  @Test
  void itKeepsItsQuotaItsHistoryAndItsMemory() {
    List<Object> before;
    try (EmbeddedBalsa balsa = alone().start()) {
      balsa.client().kv().put("key", "value").await();
      before = limits(balsa);
    }
    try (EmbeddedBalsa balsa = grown().start()) {
      assertEquals(before, limits(balsa));
    }
  }

  @Test
  void theStoredAlarmOfASmallerQuotaEndsByItself() {
    try (EmbeddedBalsa balsa = alone().flag("balsa-auto-disarm", "false").start()) {
      balsa.client().kv().put("key", "before").await();
      MemberApi api = balsa.member(0).memberApi();
      Alarm alarm = new Alarm(api.cluster().memberId(), Alarm.NOSPACE);
      CompletableFuture<Object> raised = new CompletableFuture<>();
      api.writes()
          .propose(CommandKind.ALARM, alarm.request(AlarmAction.ACTIVATE), raised::complete);
      raised.join();
      assertEquals(List.of(alarm), List.copyOf(api.cluster().alarms()));
    }
    try (EmbeddedBalsa balsa = grown().start()) {
      Eventually.equal(List.of(), balsa.member(0).memberApi().cluster()::alarms);
      balsa.client().kv().put("key", "after").await();
      assertEquals("after", balsa.client().kv().get("key").await().orElseThrow().valueText());
    }
  }
}
