package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Healthy instances write no warning to their application's log. */
@Timeout(180)
class QuietLogTest {

  @TempDir Path directory;

  private final int[] ports = Ports.free(3);
  private final Said log = new Said();
  private final List<EmbeddedBalsa> instances = new ArrayList<>();

  @AfterEach
  void closeAll() {
    instances.parallelStream().forEach(EmbeddedBalsa::close);
  }

  private EmbeddedBalsa.Builder instance(int index) {
    return EmbeddedBalsa.builder()
        .join(
            Arrays.stream(ports)
                .mapToObj(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(",")))
        .port(ports[index])
        .clientPort(Ports.free())
        .log(log);
  }

  @Test
  void threeInstancesThatStartRunAndRestartOneByOneLogNoWarning() {
    startAndRestart(index -> instance(index).directory(directory.resolve("app-" + index)));
  }

  @Test
  @Tag("extended")
  void instancesWithTemporaryStorageLeaveAndJoinWithoutAWarning() {
    startAndRestart(index -> instance(index).temporaryDirectory(directory.resolve("app-" + index)));
  }

  private void startAndRestart(IntFunction<EmbeddedBalsa.Builder> instance) {
    instances.add(instance.apply(0).startAsync());
    Eventually.until(
        "the first says that it waits", () -> log.toString().contains("not served yet"));
    instances.add(instance.apply(1).startAsync());
    instances.add(instance.apply(2).startAsync());
    instances.forEach(each -> each.ready().join());
    for (int i = 0; i < 3; i++) {
      instances.get(i).close();
      instances.get((i + 1) % 3).client().kv().put("stopped", "app-" + i).await();
      instances.set(i, instance.apply(i).start());
      assertTrue(instances.get(i).client().kv().get("stopped").await().isPresent());
      Eventually.until("all three vote", this::allVote);
    }

    assertEquals(List.of(), log.warnings());
    assertFalse(
        log.toString().matches("(?s).*(\\bPT\\d|@\\p{XDigit}{6}|[= ]/127).*"), log::toString);
  }

  private boolean allVote() {
    return instances.stream()
        .allMatch(each -> each.member(0).monitor().status().orElseThrow().failuresTolerated() == 1);
  }
}
