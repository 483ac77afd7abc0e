package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.server.ServerMain;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** All requests of a small cluster at once, during a compaction. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
@Tag("extended")
class KubernetesTest {

  @Test
  void noRequestFails(@TempDir Path directory) throws Exception {
    String command = String.join(" ", ChildJvm.quick().command(ServerMain.class));
    Kubernetes.Size small = new Kubernetes.Size(700, 100);
    List<ServerTurn.Reading> readings = Kubernetes.measure(small, command, "", directory, 2, 1);
    Map<String, Double> values =
        readings.stream()
            .collect(Collectors.toMap(ServerTurn.Reading::name, ServerTurn.Reading::value));
    assertEquals(0, values.get("what failed of them"), values::toString);
    assertEquals(11, values.size());
    assertTrue(values.get("all of them, answers and events") > 0, values::toString);
  }
}
