package dev.balsa.tools.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus itself evaluates the alert on failed requests. */
@Needs(Program.PROMTOOL)
class FailedRequestsAlertTest {

  private static final String CASES =
      """
      rule_files: ['%s']
      tests:
        - interval: 1m
          input_series:
            - series: 'grpc_server_handled_total{job="balsa", grpc_type="bidi_stream", grpc_method="LeaseKeepAlive", grpc_code="Unavailable"}'
              values: 0 0 1x20
            - series: 'grpc_server_handled_total{job="balsa", grpc_type="unary", grpc_method="MemberAdd", grpc_code="Unavailable"}'
              values: 0 0 1x20
            - series: 'grpc_server_handled_total{job="balsa", grpc_type="unary", grpc_method="Put", grpc_code="Unavailable"}'
              values: 0+10x20
          promql_expr_test:
            - expr: count by (grpc_method, alertstate) (ALERTS{severity="critical", grpc_method=~"Put|LeaseKeepAlive"})
              eval_time: 3m
              exp_samples: [{labels: '{grpc_method="Put", alertstate="pending"}', value: 1}]
            - expr: count by (grpc_method) (ALERTS{severity="critical", grpc_method!=""})
              eval_time: 5m
              exp_samples: [{labels: '{grpc_method="Put"}', value: 1}]
            - expr: count by (grpc_method, alertstate) (ALERTS{severity="critical", grpc_method!=""})
              eval_time: 7m
              exp_samples: [{labels: '{grpc_method="Put", alertstate="firing"}', value: 1}]
      """;

  @Test
  void onlyLastingFailuresRaiseItAndAStreamThatEndsDoesNotCount(@TempDir Path directory)
      throws Exception {
    Path rules = Path.of("monitoring/alerts.yml").toAbsolutePath();
    Path cases = Files.writeString(directory.resolve("cases.yml"), CASES.formatted(rules));
    Process promtool =
        new ProcessBuilder(Program.PROMTOOL.path().toString(), "test", "rules", cases.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, promtool.waitFor(), output);
  }
}
