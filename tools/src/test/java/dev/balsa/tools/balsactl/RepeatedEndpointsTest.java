package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The caller of an alias with {@code --endpoints} can name other servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepeatedEndpointsTest {
  @AutoClose private final EmbeddedBalsa server = EmbeddedBalsa.builder().listen().start();

  @ParameterizedTest
  @CsvSource({
    "--endpoints A endpoint status --endpoints B, false, B",
    "--endpoints=A endpoint --endpoints=B status, false, B",
    "endpoint --endpoints A status --endpoints=B, false, B",
    "--endpoints A --endpoints B endpoint status, false, AB",
    "--endpoints A endpoint status --endpoints B --endpoints A, false, BA",
    "--endpoints A endpoint status --endpoints B --etcd-output, false, AB",
    "--endpoints A endpoint status --endpoints B, true, AB",
    "--endpoints A endpoint status --endpoints B --etcd-output=false, true, B"
  })
  void aListAfterTheCommandReplacesOneBeforeItExceptWithEtcdOutput(
      String line, String variable, String asked) {
    String a = server.endpoints().get(0);
    String b = a.replace("http://", "");
    List<String> words = List.of(line.replace("A", a).replace("B", b).split(" ", -1));

    Output output =
        new Ctl(a)
            .startExactly(
                Map.of("BALSA_ETCD_OUTPUT", variable, "ETCDCTL_COMMAND_TIMEOUT", "50s"), "", words)
            .end();

    assertEquals(
        asked,
        output
            .out()
            .lines()
            .map(row -> row.startsWith(a) ? "A" : "B")
            .collect(Collectors.joining()),
        output::toString);
  }
}
