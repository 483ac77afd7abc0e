package dev.balsa.tools.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The alerts about jobs and partitions fire, but not for one instance that is cut off. */
@Needs(Program.PROMTOOL)
class JobAlertsTest {

  private static final String CASES =
      """
      rule_files: [job-alerts.yml]
      evaluation_interval: 15s
      tests:
        - interval: 1m
          input_series:
            - {series: 'balsa_job_late_seconds{job="shop",instance="a",name="stuck"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="b",name="stuck"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="a",name="fine"}', values: 0+60x10}
            - {series: 'balsa_job_late_seconds{job="shop",instance="b",name="fine"}', values: 0+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="a",name="stuck"}', values: 2+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="a",name="fine"}', values: 12+0x10}
            - {series: 'balsa_group_partitions_idle{job="shop",instance="b",name="fine"}', values: 0 6 0+0x8}
          alert_rule_test:
            - {eval_time: 1m, alertname: BalsaJobOverdue}
            - eval_time: 5m
              alertname: BalsaJobOverdue
              exp_alerts:
                - exp_labels: {severity: critical, job: shop, name: stuck}
                  exp_annotations:
                    summary: A job is overdue.
                    description: "The job stuck of shop is 5m 0s late: balsactl job status stuck says why."
            - {eval_time: 1m, alertname: BalsaPartitionWithoutOwner}
            - eval_time: 2m
              alertname: BalsaPartitionWithoutOwner
              exp_alerts:
                - exp_labels: {severity: critical, job: shop, name: stuck}
                  exp_annotations:
                    summary: Partitions run nowhere.
                    description: "2 partition(s) of stuck in shop have no owner, or keep failing on it: see balsactl group status stuck."
      """;

  @Test
  void promtoolConfirmsThem(@TempDir Path directory) throws Exception {
    Files.copy(Path.of("monitoring/job-alerts.yml"), directory.resolve("job-alerts.yml"));
    Path cases = Files.writeString(directory.resolve("cases.yml"), CASES);
    Process promtool =
        new ProcessBuilder(Program.PROMTOOL.path().toString(), "test", "rules", cases.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, promtool.waitFor(), output);
  }
}
